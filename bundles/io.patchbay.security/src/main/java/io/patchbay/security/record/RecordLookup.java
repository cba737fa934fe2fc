package io.patchbay.security.record;

import io.patchbay.wamp.Uri;

import java.util.Map;
import java.util.Optional;

/** A lookup of existing realms, groups and users for validating references. Thread-safe. */
public interface RecordLookup {
    Optional<RealmRecord> realm(Uri uri);

    /** Returns the realm's own groups by name, excluding those of its prototype. */
    Map<String, GroupRecord> groups(Uri realm);

    /** Returns whether the user exists. */
    boolean hasUser(Uri realm, String username);

    /** Resolves an alias to a username. */
    Optional<String> alias(Uri realm, String alias);

    /** A lookup without records. */
    RecordLookup EMPTY =
            new RecordLookup() {
                @Override
                public Optional<RealmRecord> realm(Uri uri) {
                    return Optional.empty();
                }

                @Override
                public Map<String, GroupRecord> groups(Uri realm) {
                    return Map.of();
                }

                @Override
                public boolean hasUser(Uri realm, String username) {
                    return false;
                }

                @Override
                public Optional<String> alias(Uri realm, String alias) {
                    return Optional.empty();
                }
            };
}
