package io.patchbay.security.definition;

import io.patchbay.security.record.RealmRecord;

import java.util.Map;

/** A blocking password hash function. Must not be called on an event loop. */
@FunctionalInterface
public interface BlockingPasswordHasher {
    /**
     * Hashes a password with the realm's options and returns its stored form.
     *
     * @param username the password's owner
     * @param previous the stored hash, which is returned if it matches the password and options
     */
    Map<String, Object> hashBlocking(
            String username, String password, RealmRecord realm, Map<String, Object> previous);
}
