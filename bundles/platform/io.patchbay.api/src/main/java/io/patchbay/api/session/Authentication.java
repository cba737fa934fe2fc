package io.patchbay.api.session;

import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/**
 * The facts that a realm verified when it admitted an {@link Identity}. Later decisions use this
 * record because a name can be reassigned to another account. Immutable; created by the realm,
 * except for {@link #unbound}, and never sent to clients.
 *
 * @param realm the realm whose credentials were verified. An SSO realm only if the client proved a
 *     password, key or ticket of that realm; otherwise the realm of the session
 * @param account opaque account ID; empty if the client is not a realm user
 * @param credentials opaque version of the account's credentials at login; empty if the client is
 *     not a realm user
 * @param roleLimit the only roles that the presented credential permits, possibly none; null if it
 *     permits all groups of the user
 * @param expiresAt the expiry of the presented ticket or token, in seconds since the epoch, or
 *     {@link #NO_EXPIRY}. It limits the session and the tickets that the session issues
 * @param token the stored record of the presented ticket or token; null if the realm did not issue
 *     the credential, and in copies on other nodes
 * @param client the application to which the credential was issued; empty if it names none, and in
 *     copies on other nodes
 * @param predecessors the tickets and grants that the session presented before it was renewed, each
 *     with the time until which its revocation ends the session, in seconds since the epoch; empty
 *     in copies on other nodes
 */
public record Authentication(
        Uri realm,
        String account,
        String credentials,
        @Nullable List<String> roleLimit,
        long expiresAt,
        @Nullable TokenRecord token,
        String client,
        Map<TokenRecord, Long> predecessors) {
    /** The value of {@code expiresAt} that sets no limit. Exact in every serializer. */
    public static final long NO_EXPIRY = 1L << 53;

    public Authentication {
        roleLimit = roleLimit == null ? null : List.copyOf(roleLimit);
        predecessors = Map.copyOf(predecessors);
    }

    /** Creates the record of a login with a credential that names no client. */
    public Authentication(
            Uri realm,
            String account,
            String credentials,
            @Nullable List<String> roleLimit,
            long expiresAt,
            @Nullable TokenRecord token) {
        this(realm, account, credentials, roleLimit, expiresAt, token, "", Map.of());
    }

    /** Creates the record of a login without a ticket or token of the realm. */
    public Authentication(
            Uri realm,
            String account,
            String credentials,
            @Nullable List<String> roleLimit,
            long expiresAt) {
        this(realm, account, credentials, roleLimit, expiresAt, null);
    }

    /**
     * A reference to a stored ticket or OAuth 2 grant. Contains no usable credentials.
     *
     * @param map the store map
     * @param key the key in that map
     * @param id distinguishes the ticket or grant from a later one with the same key
     * @param isExpiryEnforced see {@link Authentication#isExpiryEnforced}
     */
    public record TokenRecord(String map, String key, String id, boolean isExpiryEnforced) {}

    /**
     * Returns whether the session ends at {@code expiresAt} even in a realm that lets sessions
     * outlive their tokens.
     */
    public boolean isExpiryEnforced() {
        return token != null && token.isExpiryEnforced();
    }

    /** Returns a copy that refers to the given ticket or grant. */
    public Authentication withToken(@Nullable TokenRecord presented) {
        return new Authentication(
                realm, account, credentials, roleLimit, expiresAt, presented, client, predecessors);
    }

    /**
     * Returns a copy with the given client. Only a credential of that client renews the session.
     */
    public Authentication withClient(String id) {
        return new Authentication(
                realm, account, credentials, roleLimit, expiresAt, token, id, predecessors);
    }

    /**
     * Returns a record with which an authentication method reports the expiry of a credential. The
     * realm completes it at admission.
     *
     * @param expiresAt in seconds since the epoch
     */
    public static Authentication unbound(Uri realm, long expiresAt) {
        return new Authentication(realm, "", "", null, Math.min(expiresAt, NO_EXPIRY));
    }
}
