package io.patchbay.security.definition;

import io.patchbay.security.password.PasswordOptions;
import io.patchbay.wamp.Uri;

import java.util.Map;

/** A blocking password hash function. Must not be called on an event loop. */
@FunctionalInterface
public interface BlockingPasswordHasher {
    /** Returns the stored form of a user's password, which is the same on every node. */
    Map<String, Object> hashBlocking(
            String username, String password, Uri realm, PasswordOptions options);
}
