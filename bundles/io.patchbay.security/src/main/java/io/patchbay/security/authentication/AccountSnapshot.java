package io.patchbay.security.authentication;

import io.patchbay.api.session.Identity;
import io.patchbay.security.realm.Account;
import io.patchbay.security.realm.StoredRealmSecurity;
import io.patchbay.security.record.PrincipalNames;

import java.util.Optional;

/**
 * The state of a user at the start of a login, used to detect a concurrent revocation. Thread-safe.
 *
 * @param revocationEpoch the user's revocation epoch, which is shared with the other users in its
 *     stripe
 */
record AccountSnapshot(
        StoredRealmSecurity security,
        String authid,
        int revocationEpoch,
        Optional<Account> account) {

    /** Takes a snapshot. The epoch is read before the account so that no later change is missed. */
    static AccountSnapshot of(StoredRealmSecurity security, String authid) {
        AccountSnapshot snapshot = capture(security, authid, PrincipalNames.normalize(authid));
        String username = snapshot.username();
        return username.equals(PrincipalNames.normalize(authid))
                ? snapshot
                : capture(security, authid, username);
    }

    private static AccountSnapshot capture(
            StoredRealmSecurity security, String authid, String username) {
        int revocationEpoch = security.revocationEpoch(username);
        return new AccountSnapshot(security, authid, revocationEpoch, security.account(authid));
    }

    private String username() {
        return account.map(Account::username).orElseGet(() -> PrincipalNames.normalize(authid));
    }

    boolean isForUser(String username) {
        return account.filter(found -> found.username().equals(username)).isPresent();
    }

    /**
     * Returns whether a session with this identity would have been killed had it existed since the
     * snapshot was taken.
     */
    boolean isRevokedFor(Identity identity) {
        if (security.revocationEpoch(username()) == revocationEpoch) {
            return false;
        }
        Optional<Account> current = security.account(authid);
        return identity.authprovider().equals(Identity.REALM_USER)
                ? current.filter(Account::isEnabled).map(this::hasChangedCredentials).orElse(true)
                : current.filter(found -> !found.isEnabled()).isPresent();
    }

    private boolean hasChangedCredentials(Account current) {
        return account.isEmpty()
                || !account.get().credentialsDigest().equals(current.credentialsDigest());
    }
}
