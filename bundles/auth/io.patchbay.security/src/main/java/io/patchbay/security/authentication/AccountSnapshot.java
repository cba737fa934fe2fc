package io.patchbay.security.authentication;

import io.patchbay.api.session.Identity;
import io.patchbay.security.realm.Account;
import io.patchbay.security.realm.StoredRealmSecurity;

import java.util.Optional;

/**
 * The state of a user at the start of a login, used to detect a concurrent revocation. Thread-safe.
 */
record AccountSnapshot(StoredRealmSecurity security, String authid, Optional<Account> account) {

    static AccountSnapshot of(StoredRealmSecurity security, String authid) {
        return new AccountSnapshot(
                security, authid, security.account(authid).map(Account::forLogin));
    }

    boolean isForUser(String username) {
        return account.filter(found -> found.username().equals(username)).isPresent();
    }

    /**
     * Returns whether a session with this identity would have been killed had it existed since the
     * snapshot was taken.
     */
    boolean isRevokedFor(Identity identity) {
        Optional<Account> current = security.account(authid);
        return identity.authprovider().equals(Identity.REALM_USER)
                ? current.filter(Account::isEnabled).map(this::hasChangedCredentials).orElse(true)
                : isDisabled(current) && !isDisabled(account);
    }

    private static boolean isDisabled(Optional<Account> account) {
        return account.filter(found -> !found.isEnabled()).isPresent();
    }

    private boolean hasChangedCredentials(Account current) {
        return account.isEmpty()
                || !account.get().credentialsDigest().equals(current.credentialsDigest());
    }
}
