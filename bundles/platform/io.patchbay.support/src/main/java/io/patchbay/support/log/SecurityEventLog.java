package io.patchbay.support.log;

import io.patchbay.api.session.Identity;
import io.patchbay.api.session.Session;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/**
 * Logs failed logins, denied requests and failed management calls to the logger {@code
 * io.patchbay.security.events}, rate-limited per realm and client address. Logins and denials are
 * also reported as a {@link ClientFailure}. Thread-safe.
 */
public final class SecurityEventLog {
    private static final Logger LOG = LoggerFactory.getLogger("io.patchbay.security.events");

    private final RateLimitedLog log = new RateLimitedLog(LOG);

    /**
     * Logs a rejected login.
     *
     * @param realm an existing realm, or {@code null} if the requested one does not exist
     * @param authid the claimed identity, or {@code null} if the client named none
     * @param reason the actual cause, which may be more specific than the client is told; may quote
     *     a peer
     */
    public void loginFailed(
            @Nullable Uri realm,
            @Nullable String authid,
            String method,
            ConnectionInfo connection,
            String reason) {
        String safeReason = LogFields.sanitize(reason);
        ClientFailure.ofLogin(realm, authid, method, connection, safeReason).report();
        logLogin(realm, authid, method, connection, safeReason);
    }

    /** Like {@link #loginFailed}, for a login that was rejected because of earlier failures. */
    public void loginThrottled(
            @Nullable Uri realm,
            @Nullable String authid,
            String method,
            ConnectionInfo connection,
            String reason) {
        ClientFailure.ofLogin(realm, authid, method, connection, reason).asThrottled().report();
        logLogin(realm, authid, method, connection, reason);
    }

    private void logLogin(
            @Nullable Uri realm,
            @Nullable String authid,
            String method,
            ConnectionInfo connection,
            String reason) {
        String address = LogFields.address(connection);
        log.warn(
                realm + " " + address,
                Arrays.asList(authid, method, reason),
                "Login failed",
                "realm",
                realm,
                "authid",
                authid,
                "authmethod",
                method,
                "address",
                address,
                "transport",
                connection.transport(),
                "listener",
                connection.listener(),
                "reason",
                reason);
    }

    /** Logs an HTTP request whose credentials cannot be parsed, so that no login takes place. */
    public void malformedCredentials(Uri realm, ConnectionInfo connection) {
        loginFailed(realm, null, "unknown", connection, "malformed or unsupported credentials");
    }

    /**
     * Logs a failed call of a management procedure that would have changed something.
     *
     * @param target what the call was to change, or {@code null} if that is not known
     */
    public void managementCallFailed(
            Session session, String procedure, @Nullable Object target, String reason) {
        String address = LogFields.address(session.connection());
        String authid = session.identity().authid();
        log.warn(
                session.realm() + " " + address,
                List.of(authid, procedure, reason),
                "Management call failed",
                "realm",
                session.realm(),
                "authid",
                authid,
                "session",
                session.id(),
                "address",
                address,
                "procedure",
                procedure,
                "target",
                target,
                "reason",
                reason);
    }

    /** Logs that a session was denied a permission, such as {@code wamp.call}, on a URI. */
    public void denied(Session session, String permission, Uri uri, String reason) {
        denied(session, permission, uri, reason, null);
    }

    /** Logs a denial that has a {@linkplain ClientFailure#explanation detailed explanation}. */
    public void denied(
            Session session,
            String permission,
            Uri uri,
            String reason,
            @Nullable Supplier<String> explanation) {
        ClientFailure.ofDenial(session, permission, uri, reason, explanation).report();
        String address = LogFields.address(session.connection());
        Identity identity = session.identity();
        log.warn(
                session.realm() + " " + address,
                List.of(identity.authid(), permission, uri),
                "Request denied",
                "realm",
                session.realm(),
                "authid",
                identity.authid(),
                "authrole",
                identity.authrole(),
                "session",
                session.id(),
                "address",
                address,
                "permission",
                permission,
                "uri",
                uri,
                "reason",
                reason);
    }
}
