package io.patchbay.core.realm;

import io.patchbay.core.broker.SubscriptionListener;
import io.patchbay.core.dealer.RegistrationListener;
import io.patchbay.core.session.RouterSession;

/**
 * Observes the sessions, subscribers and callees of a realm on this node. Called on the event loop
 * of the session that caused the change.
 */
public interface RealmEventListener extends SubscriptionListener, RegistrationListener {
    void joined(RouterSession session);

    void left(RouterSession session);
}
