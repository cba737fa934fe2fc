package io.patchbay.core.broker;

import io.patchbay.core.session.RouterSession;

/**
 * Observes local subscribers. Called under the registry entry lock, in the order of the changes.
 */
public interface SubscriptionListener {
    /**
     * @param isNew whether the subscription was just created
     */
    void subscribed(RouterSession session, Subscription subscription, boolean isNew);

    /**
     * @param isLast whether the last subscriber has left
     */
    void unsubscribed(RouterSession session, Subscription subscription, boolean isLast);
}
