package io.patchbay.core.dealer;

import io.patchbay.core.registry.LongMap;
import io.patchbay.core.session.RouterSession;

/** The dealer's state for one session. Confined to the session's event loop. */
public final class DealerSession {
    private final RouterSession session;
    private final LongMap<Callee> registrations = new LongMap<>();
    private final PendingCalls calls = new PendingCalls();
    private final PendingInvocations invocations;

    /** Creates the state of a client, or of a proxy for another node. */
    public DealerSession(RouterSession session) {
        this.session = session;
        this.invocations = new PendingInvocations(session);
    }

    /** Thread-safe. */
    RouterSession session() {
        return session;
    }

    /** Returns the session's registrations by ID. */
    public LongMap<Callee> registrations() {
        return registrations;
    }

    /** Returns the pending calls of the session as a caller. */
    public PendingCalls calls() {
        return calls;
    }

    /** Returns the pending invocations of the session as a callee. */
    public PendingInvocations invocations() {
        return invocations;
    }
}
