package io.patchbay.security.record;

import io.patchbay.wamp.Uri;

import java.util.List;
import java.util.Optional;

/** A lookup of the current users of all realms. Thread-safe and non-blocking. */
public interface UserLookup {

    Optional<UserRecord> findUser(Uri realm, String username);

    /** Returns whether a user is stored, but cannot be read and may therefore be disabled. */
    default boolean isUnreadableUser(Uri realm, String username) {
        return false;
    }

    /** Resolves an alias to a username. */
    Optional<String> alias(Uri realm, String alias);

    /** Returns the usernames of a realm. Slow for large realms; must not run on an event loop. */
    List<String> usernames(Uri realm);

    /** Looks up a user by its normalized username or alias. */
    default Optional<UserRecord> findUserOrAlias(Uri realm, String name) {
        return findUser(realm, name)
                .or(() -> alias(realm, name).flatMap(owner -> findUser(realm, owner)));
    }
}
