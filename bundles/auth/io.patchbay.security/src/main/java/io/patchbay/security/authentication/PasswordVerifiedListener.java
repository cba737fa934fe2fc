package io.patchbay.security.authentication;

import io.patchbay.security.record.UserRecord;
import io.patchbay.wamp.Uri;

/**
 * A listener for successful password verifications. May be called from any thread; must not block.
 */
@FunctionalInterface
public interface PasswordVerifiedListener {
    /**
     * Called after a password was verified.
     *
     * @param realm the realm that stores the user's credentials
     */
    void onPasswordVerified(Uri realm, UserRecord credentialOwner, String password);
}
