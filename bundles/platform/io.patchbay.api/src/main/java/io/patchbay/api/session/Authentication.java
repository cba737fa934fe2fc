package io.patchbay.api.session;

import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.List;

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
 * @param token refers to the presented ticket or token; null if the realm did not issue the
 *     credential, and in copies on other nodes
 * @param client the application to which the credential was issued; empty if it names none, and in
 *     copies on other nodes
 */
public record Authentication(
        Uri realm,
        String account,
        String credentials,
        @Nullable List<String> roleLimit,
        long expiresAt,
        @Nullable Token token,
        String client) {
    /** The value of {@code expiresAt} that sets no limit. Exact in every serializer. */
    public static final long NO_EXPIRY = 1L << 53;

    public Authentication {
        roleLimit = roleLimit == null ? null : List.copyOf(roleLimit);
    }

    /** Creates the record of a login with a credential that names no client. */
    public Authentication(
            Uri realm,
            String account,
            String credentials,
            @Nullable List<String> roleLimit,
            long expiresAt,
            @Nullable Token token) {
        this(realm, account, credentials, roleLimit, expiresAt, token, "");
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
     * The realm's reference to a ticket or OAuth 2 grant that it has issued. It is opaque to
     * plug-ins, and contains no usable credentials.
     */
    @ProviderType
    public interface Token {
        /** See {@link Authentication#isExpiryEnforced}. */
        boolean isExpiryEnforced();
    }

    /**
     * Returns whether the session ends at {@code expiresAt} even in a realm that lets sessions
     * outlive their tokens.
     */
    public boolean isExpiryEnforced() {
        return token != null && token.isExpiryEnforced();
    }

    /** Returns a copy that refers to the given ticket or grant. */
    public Authentication withToken(@Nullable Token presented) {
        return new Authentication(
                realm, account, credentials, roleLimit, expiresAt, presented, client);
    }

    /**
     * Returns a copy with the given client. Only a credential of that client renews the session.
     */
    public Authentication withClient(String id) {
        return new Authentication(realm, account, credentials, roleLimit, expiresAt, token, id);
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
