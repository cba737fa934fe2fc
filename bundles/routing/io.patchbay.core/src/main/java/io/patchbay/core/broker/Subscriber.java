package io.patchbay.core.broker;

import io.patchbay.core.session.RouterSession;

import org.jspecify.annotations.Nullable;

/** A session's membership in a subscription. Confined to the session's event loop. */
public final class Subscriber {
    final BrokerSession state;
    final RouterSession session;
    final Subscription subscription;
    int index;
    boolean isRemoved;

    /** The epoch from which events are delivered. Earlier ones may still wait for the loop. */
    long firstEpoch;

    boolean isReplaying;

    /** Whether the subscriber receives the routing options of events. */
    boolean isRelay;

    /** The {@code nkey} option, or {@code null} if the subscriber receives all events. */
    @Nullable String shardKey;

    Subscriber(BrokerSession state, Subscription subscription) {
        this.state = state;
        this.session = state.session();
        this.subscription = subscription;
    }

    public Subscription subscription() {
        return subscription;
    }
}
