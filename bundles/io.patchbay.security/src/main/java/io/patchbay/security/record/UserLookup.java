package io.patchbay.security.record;

import io.patchbay.wamp.Uri;

import java.util.Optional;

/** A lookup of the current users of all realms. Thread-safe and non-blocking. */
public interface UserLookup {

    Optional<UserRecord> findUser(Uri realm, String username);

    /** Resolves an alias to a username. */
    Optional<String> alias(Uri realm, String alias);

    /** Looks up a user by its normalized username or alias. */
    default Optional<UserRecord> findUserOrAlias(Uri realm, String name) {
        return findUser(realm, name)
                .or(() -> alias(realm, name).flatMap(owner -> findUser(realm, owner)));
    }
}
