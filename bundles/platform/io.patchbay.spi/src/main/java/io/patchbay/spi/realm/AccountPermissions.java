package io.patchbay.spi.realm;

import io.patchbay.api.permission.Action;
import io.patchbay.api.permission.SessionPermissions;
import io.patchbay.api.session.Identity;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

/**
 * The permissions of a session, and what the router must know about the account behind its authid.
 * A name can be given to another account, which must not inherit sessions or stored events. The
 * defaults describe a client without an account in the realm. Thread-safe.
 */
public interface AccountPermissions extends SessionPermissions {
    /** Returns the session's identity with its current roles, or null if they cannot change. */
    default @Nullable Identity identity() {
        return null;
    }

    /**
     * Returns whether the session's authid now names a different account than the one that
     * authenticated. The router closes such a session.
     */
    default boolean isAccountReplaced() {
        return false;
    }

    /**
     * Returns the time in epoch milliseconds before which the session's authid may have named
     * another account, or 0 if there was none.
     */
    default long nameOwnedSince() {
        return 0;
    }

    /** Returns whether no grant allows the action on a URI, except those with {@code {authid}}. */
    default boolean requiresPerUserGrant(Action action, Uri uri) {
        return false;
    }
}
