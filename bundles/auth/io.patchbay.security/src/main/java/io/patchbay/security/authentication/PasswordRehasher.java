package io.patchbay.security.authentication;

import io.patchbay.security.operation.UserOperations;
import io.patchbay.security.password.PasswordRecord;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.UserRecord;
import io.patchbay.security.repository.SecurityRepository;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;

/**
 * Rehashes a verified password if the realm's password options have changed. Runs in the
 * background; under overload, the rehash is left to a later login. Thread-safe.
 */
public record PasswordRehasher(
        SecurityRepository repository, RealmPasswordHasher hasher, UserOperations users)
        implements PasswordVerifiedListener {
    private static final Logger LOG = LoggerFactory.getLogger(PasswordRehasher.class);

    @Override
    public void onPasswordVerified(Uri realm, UserRecord credentialOwner, String password) {
        RealmRecord stored = repository.realm(realm).orElse(null);
        Map<String, Object> previous = credentialOwner.passwordHash();
        PasswordRecord current = PasswordRecord.of(previous);
        if (stored == null || stored.passwordOptions().matches(current)) {
            return;
        }
        String username = credentialOwner.username();
        hasher.hash(password, stored)
                .thenCompose(hash -> users.replacePasswordHash(realm, username, previous, hash))
                .whenComplete((done, failure) -> logFailure(realm, failure));
    }

    private static void logFailure(Uri realm, @Nullable Throwable failure) {
        if (failure != null) {
            LOG.debug(
                    "Failed to rehash a password in {}; retrying at the next login",
                    realm,
                    failure);
        }
    }
}
