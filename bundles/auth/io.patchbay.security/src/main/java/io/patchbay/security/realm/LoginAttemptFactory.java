package io.patchbay.security.realm;

import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.spi.realm.LoginAttempt;

import org.jspecify.annotations.Nullable;

/** A factory for login attempts. Thread-safe and non-blocking. */
@FunctionalInterface
public interface LoginAttemptFactory {
    /**
     * Starts a client's attempt to join a realm.
     *
     * @param authid the authid from HELLO, or {@code null} if absent
     */
    LoginAttempt begin(
            StoredRealmSecurity security, @Nullable String authid, ConnectionInfo connection);
}
