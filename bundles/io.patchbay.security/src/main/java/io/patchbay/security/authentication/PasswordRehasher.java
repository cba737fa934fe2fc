package io.patchbay.security.authentication;

import io.patchbay.security.operation.UserOperations;
import io.patchbay.security.password.PasswordRecord;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.SecurityRepository;
import io.patchbay.security.record.UserRecord;
import io.patchbay.wamp.Uri;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
        repository
                .realm(realm)
                .filter(realmRecord -> !isUpToDate(realmRecord, credentialOwner))
                .ifPresent(realmRecord -> rehash(realmRecord, credentialOwner, password));
    }

    private static boolean isUpToDate(RealmRecord realm, UserRecord credentialOwner) {
        return RealmPasswordHasher.options(realm)
                .matches(PasswordRecord.of(credentialOwner.passwordHash()));
    }

    private void rehash(RealmRecord realm, UserRecord credentialOwner, String password) {
        hasher.hash(password, realm)
                .thenCompose(
                        newHash ->
                                users.replacePasswordHash(
                                        realm.uri(),
                                        credentialOwner.username(),
                                        credentialOwner.passwordHash(),
                                        newHash))
                .whenComplete(
                        (done, failure) -> {
                            if (failure != null) {
                                LOG.debug(
                                        "Failed to rehash a password; will retry at"
                                                + " the next login",
                                        failure);
                            }
                        });
    }
}
