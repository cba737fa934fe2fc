package io.patchbay.core.broker;

import io.patchbay.core.session.RouterSession;

import org.jspecify.annotations.Nullable;

/** A session's membership in a subscription. Confined to the session's event loop. */
public final class Subscriber {
    final RouterSession session;
    final Subscription subscription;
    int index;
    boolean isReplaying;
    boolean isRemoved;

    /** Whether the subscriber receives the routing options of events. */
    boolean isRelay;

    /** The {@code nkey} option, or {@code null} if the subscriber receives all events. */
    @Nullable String shardKey;

    Subscriber(RouterSession session, Subscription subscription) {
        this.session = session;
        this.subscription = subscription;
    }

    public Subscription subscription() {
        return subscription;
    }
}
