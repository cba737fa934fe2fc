package io.patchbay.api.session;

import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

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
 * @param expiresAt the latest expiry of a ticket issued by the session, in seconds since the epoch,
 *     or {@link #NO_EXPIRY}
 */
public record Authentication(
        Uri realm,
        String account,
        String credentials,
        @Nullable List<String> roleLimit,
        long expiresAt) {
    /** The value of {@code expiresAt} that sets no limit. Exact in every serializer. */
    public static final long NO_EXPIRY = 1L << 53;

    public Authentication {
        roleLimit = roleLimit == null ? null : List.copyOf(roleLimit);
    }

    /**
     * Returns a record with which an authentication method reports the expiry of a realm user's
     * credential. The realm binds it to the account at admission.
     *
     * @param expiresAt in seconds since the epoch
     */
    public static Authentication unbound(Uri realm, long expiresAt) {
        return new Authentication(realm, "", "", null, Math.min(expiresAt, NO_EXPIRY));
    }
}
