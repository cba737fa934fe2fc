package io.patchbay.core.dealer;

import io.patchbay.core.session.RouterSession;

/** Observes local callees. Called under the registry entry lock, in the order of the changes. */
public interface RegistrationListener {
    /**
     * @param isNew whether the registration was just created
     */
    void registered(RouterSession session, Registration registration, boolean isNew);

    /**
     * @param initiator the session on whose event loop this runs: the callee or the session that
     *     replaced it
     */
    void unregistered(RouterSession initiator, RouterSession session, Registration registration);
}
