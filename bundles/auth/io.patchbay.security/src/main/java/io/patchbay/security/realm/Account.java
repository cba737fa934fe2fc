package io.patchbay.security.realm;

import io.patchbay.api.auth.ExternalIds;
import io.patchbay.api.session.Authentication;
import io.patchbay.security.record.UserRecord;
import io.patchbay.spi.token.TokenAccount;
import io.patchbay.spi.token.TokenBinding;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A user together with the record that holds its credentials. Immutable.
 *
 * @param user the user in the realm being joined
 * @param credentialOwner the corresponding user in the SSO realm, or the same user without SSO
 */
public record Account(UserRecord user, UserRecord credentialOwner) {
    /** Returns an ID that changes when the user is recreated or linked to an SSO realm. */
    public String id() {
        Uri sso = user.ssoRealmUri();
        String local = user.username() + ' ' + user.revision().id();
        return sso == null ? local : local + ' ' + sso + ' ' + credentialOwner.revision().id();
    }

    /**
     * Returns the ID for a login with the given name. It includes an external ID, so that the
     * sessions and tokens of that identity become invalid when it is unlinked.
     */
    String id(String authid) {
        return ExternalIds.isExternal(authid) ? id() + ' ' + authid : id();
    }

    /** Returns whether the account ID of an earlier login still refers to this account. */
    public boolean isIdentifiedBy(String loginId) {
        return loginId.equals(id())
                || user.aliases().stream().map(this::id).anyMatch(loginId::equals);
    }

    /**
     * Returns the record of a login to this account. Methods such as {@code trust} are controlled
     * by the joined realm and prove nothing about the SSO realm.
     */
    public Authentication authentication(Uri realm, String method) {
        Uri provenRealm =
                TokenAccount.CREDENTIAL_METHODS.contains(method) ? credentialRealm(realm) : realm;
        return authentication(provenRealm, null, Authentication.NO_EXPIRY);
    }

    /** Returns the record of a login with a credential that limits roles or expires. */
    public Authentication authentication(
            Uri realm, @Nullable List<String> roleLimit, long expiresAt) {
        return new Authentication(
                realm, id(), credentialOwner.credentialsDigest(), roleLimit, expiresAt);
    }

    /** Returns whether a ticket or token is valid for this account of the given realm. */
    public boolean holds(TokenBinding binding, Uri realm) {
        // An SSO ticket from another realm is bound only to the shared credentials.
        return binding.issuer() != null
                && binding.credentials().equals(credentialsDigest())
                && binding.accountIn(realm).map(this::isIdentifiedBy).orElse(true);
    }

    /** Returns the realm that stores the credentials of this account of the given realm. */
    public Uri credentialRealm(Uri realm) {
        return Objects.requireNonNullElse(user.ssoRealmUri(), realm);
    }

    /** See {@link UserRecord#credentialsDigest}. */
    public String credentialsDigest() {
        return credentialOwner.credentialsDigest();
    }

    /** See {@link io.patchbay.spi.realm.AccountPermissions#nameOwnedSince}. */
    long nameOwnedSince() {
        return Math.max(
                user.revision().nameOwnedSince(), credentialOwner.revision().nameOwnedSince());
    }

    /**
     * Returns a copy without groups and metadata, whose keys are interned. Any client can make
     * thousands of pending logins hold the same user.
     */
    public Account forLogin() {
        UserRecord local = forLogin(user);
        return new Account(local, user.ssoRealmUri() == null ? local : forLogin(credentialOwner));
    }

    private static UserRecord forLogin(UserRecord user) {
        return new UserRecord(
                user.username(),
                user.isEnabled(),
                List.of(),
                user.aliases(),
                user.authorizedKeys().stream().map(String::intern).toList(),
                Map.of(),
                user.ssoRealmUri(),
                user.passwordHash(),
                user.revision());
    }

    public String username() {
        return user.username();
    }

    public boolean isEnabled() {
        return user.isEnabled() && credentialOwner.isEnabled();
    }

    /** Returns the metadata for the user's sessions, excluding group metadata. */
    Map<String, Object> meta() {
        if (credentialOwner == user) {
            return user.meta();
        }
        var meta = new LinkedHashMap<String, Object>(user.meta());
        meta.put("sso", credentialOwner.meta());
        return meta;
    }
}
