package io.patchbay.security.authentication;

import io.patchbay.wamp.Uri;

/** A listener for successful logins. Called on the client's event loop; must not block. */
@FunctionalInterface
public interface LoginListener {
    /** Called after a user of the realm has joined it. */
    void onLogin(Uri realm, String username);
}
