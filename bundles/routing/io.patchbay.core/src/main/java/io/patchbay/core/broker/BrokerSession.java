package io.patchbay.core.broker;

import io.patchbay.core.registry.LongMap;
import io.patchbay.core.runtime.FanOutQueue;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.Uri;

/** The broker's state for one session. Confined to the session's event loop. */
public final class BrokerSession extends FanOutQueue.Receiver {
    private final RouterSession session;
    private final LongMap<Subscriber> subscriptions = new LongMap<>();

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

    /** Returns the session's subscriptions by ID. */
    public LongMap<Subscriber> subscriptions() {
        return subscriptions;
    }
}
