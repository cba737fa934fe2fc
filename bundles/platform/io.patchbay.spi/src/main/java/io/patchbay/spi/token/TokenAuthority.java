package io.patchbay.spi.token;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.session.Identity;
import io.patchbay.wamp.Uri;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * An OSGi service that gives the issuers of tickets and tokens the signing keys, accounts and
 * records of all realms. A token is valid only while its record is stored and {@link #holder}
 * accepts its binding. The provider revokes records and ends sessions when users change, whether or
 * not the issuer is running.
 *
 * <p>Thread-safe and non-blocking. Lookups in an unknown realm find nothing. Stages fail with
 * {@link io.patchbay.api.session.WampException} if the request is rejected, and with {@link
 * io.patchbay.spi.store.StoreException} if it cannot be stored.
 */
public interface TokenAuthority {

    /** The active signing key of a realm. */
    interface Signer {
        /** Returns the key ID. */
        String kid();

        /** Signs JSON claims and returns a compact JWT. Takes a few hundred microseconds. */
        String sign(Map<String, Object> claims);
    }

    /** Returns the time by which tokens expire, in seconds since the epoch. */
    long now();

    /** Returns the realm's active key, generating one if it has none. */
    CompletionStage<Signer> signer(Uri realm);

    /**
     * Verifies the signature of an untrusted JWT and parses its claims.
     *
     * @param realmClaim the claim that names the realm whose key must have signed the token
     * @return empty if the token is malformed or forged, or if the parser rejects it
     */
    <T> Optional<T> verify(String token, String realmClaim, Function<ConfigReader, T> parser);

    /**
     * Returns the claims that a token needs for {@link #await}. Call it once the token's record is
     * stored and its signing key exists.
     */
    Map<String, Object> replicationClaims(TokenKey key);

    /**
     * Looks up an untrusted token, also if another node has only just issued it. If the token's
     * record, its signing key or a change that preceded the record may be in transit, the lookup is
     * repeated once they have arrived. Other invalid tokens cause no delay.
     *
     * @param keyOf returns the key of the record that unverified claims name, or empty if the token
     *     would be refused anyway
     * @return fails with {@code wamp.error.unavailable} if they do not arrive within two seconds
     */
    <T> CompletionStage<Optional<T>> await(
            String token,
            Function<ConfigReader, Optional<TokenKey>> keyOf,
            Supplier<Optional<T>> lookup);

    /** Returns the realm's public signing keys as JSON Web Keys (RFC 7517). */
    List<Map<String, Object>> publicKeys(Uri realm);

    /** Returns the account with the given username or alias. */
    Optional<TokenAccount> account(Uri realm, String authid);

    /**
     * Rejects a revocation for a name that matched neither an account nor a record, unless this
     * node has no peers. They may know the name as an alias, which the revocation would miss.
     *
     * @throws io.patchbay.api.session.WampException with {@code bondy.error.not_found}
     */
    void checkUnknownName(String authid);

    /** Returns the account that authenticated; empty if it was disabled, deleted or replaced. */
    Optional<TokenAccount> account(Uri realm, Identity user);

    /**
     * Returns the identity of a session for a user.
     *
     * @throws io.patchbay.api.session.WampException with {@code wamp.error.authentication_failed}
     *     if the realm would not admit it. The text is meant for operators only
     */
    Identity admit(Uri realm, Identity claimed);

    /**
     * Returns the binding for a token that a session requests; empty if its login is obsolete.
     *
     * @param session the session ID, or 0 if there is no open session
     */
    Optional<TokenBinding> bind(Uri realm, Identity user, long session);

    /**
     * Returns the account that holds a token, even if it is disabled. Empty if the user was deleted
     * or replaced, if its credentials have changed since the token was issued, or if the external
     * identity that requested the token is no longer linked to it.
     */
    Optional<TokenAccount> holder(Uri realm, String username, TokenBinding binding);

    /** Returns those of the groups that exist, with their direct and indirect parents. */
    Set<String> expandGroups(Uri realm, List<String> groups);

    /**
     * Returns the given groups without those that are ancestors of another of them. A client can
     * choose only among these. Empty if the realm does not exist.
     */
    Set<String> ownGroups(Uri realm, List<String> groups);

    /** Returns the SSO realm to which the realm's new users can be linked. */
    Optional<Uri> ssoRealm(Uri realm);

    /** Returns the realm's {@code info}, which may contain secrets. */
    Map<String, Object> info(Uri realm);

    /** Returns the committed records. */
    TokenRecords records();

    /**
     * Queues a change of the records. The stage completes once it is durable and in effect.
     *
     * @param realm the realm of the requester, which need not be the one whose records change
     * @param requester the user whose share of the queue is used, or an empty string for the
     *     realm's administrators
     * @param change runs again if another writer changes the records that it has read
     */
    <T> CompletionStage<T> update(
            Uri realm, String requester, Function<TokenRecords.Transaction, T> change);

    /** Returns the reference with which a session is ended when the record is revoked. */
    TokenRecord reference(TokenKey key, String id);

    /**
     * Returns whether sessions may outlive the realm's tokens. Expired records must then be kept,
     * because removing one revokes it.
     */
    boolean keepsExpiredSessions(Uri realm);
}
