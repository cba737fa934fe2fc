package io.patchbay.security.record;

import io.patchbay.wamp.Uri;

import java.util.Optional;

/** A lookup of the current users of all realms. Thread-safe and non-blocking. */
public interface UserLookup {
    UserLookup NO_USERS =
            new UserLookup() {
                @Override
                public Optional<UserRecord> findUser(Uri realm, String username) {
                    return Optional.empty();
                }

                @Override
                public Optional<String> alias(Uri realm, String alias) {
                    return Optional.empty();
                }
            };

    Optional<UserRecord> findUser(Uri realm, String username);

    /** Resolves an alias to a username. */
    Optional<String> alias(Uri realm, String alias);
}
