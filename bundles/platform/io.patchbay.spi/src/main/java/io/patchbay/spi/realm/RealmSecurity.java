package io.patchbay.spi.realm;

import io.patchbay.api.session.Identity;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/** The authentication and authorization policy of one realm. Thread-safe and non-blocking. */
@ProviderType
public interface RealmSecurity {
    /** Returns the realm URI. */
    Uri uri();

    /**
     * Returns a number that distinguishes this realm from deleted realms with the same URI. It is
     * constant, and equal on all nodes that know this realm.
     */
    default long generation() {
        return 0;
    }

    /** Returns the current routing rules. */
    RealmRules rules();

    /**
     * Starts a login attempt.
     *
     * @param authid the {@code authid} from HELLO, or {@code null} if there is none
     */
    LoginAttempt login(@Nullable String authid, ConnectionInfo connection);

    /** Returns the permissions of an identity under the current grants. */
    AccountPermissions permissions(Identity identity);
}
