package io.patchbay.core.broker;

import io.patchbay.core.registry.LongMap;
import io.patchbay.core.runtime.FanOutQueue;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.Uri;

/** The broker's state for one session. Confined to the session's event loop. */
public final class BrokerSession extends FanOutQueue.Receiver {
    private final RouterSession session;
    private final LongMap<Subscriber> subscriptions = new LongMap<>();

    // The last result of a filter with lists, and the ID of its publication.
    private long filteredPublication;
    private boolean wasEligible;

    public BrokerSession(RouterSession session) {
        this.session = session;
    }

    @Override
    protected Uri realm() {
        return session.realm();
    }

    public RouterSession session() {
        return session;
    }

    /**
     * Returns whether the session passes a publication's filter. The lists are checked once per
     * publication, because both the session's roles and its matching patterns can be many.
     */
    boolean isEligibleFor(Publication publication) {
        if (publication.filter.lists().isEmpty()) {
            return publication.isEligible(session);
        }
        if (filteredPublication != publication.id) {
            filteredPublication = publication.id;
            wasEligible = publication.isEligible(session);
        }
        return wasEligible;
    }

    /** Returns the session's subscriptions by ID. */
    public LongMap<Subscriber> subscriptions() {
        return subscriptions;
    }
}
