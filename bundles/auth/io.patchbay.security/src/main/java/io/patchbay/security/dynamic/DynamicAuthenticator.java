package io.patchbay.security.dynamic;

import io.patchbay.api.session.WampException;
import io.patchbay.security.record.AuthenticatorConfig;
import io.patchbay.spi.realm.JoinDecision;
import io.patchbay.spi.realm.LoginRejectedException;
import io.patchbay.spi.realm.RealmSecurity;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;

/**
 * Calls dynamic authenticators. The procedure receives the realm, authid and details, and returns a
 * role or a dictionary. Thread-safe and non-blocking.
 */
public final class DynamicAuthenticator {
    /** The errors that mean that the procedure was not reached or did not answer. */
    private static final Set<Uri> OUTAGES =
            Set.of(
                    WampError.NO_SUCH_PROCEDURE,
                    WampError.NO_AVAILABLE_CALLEE,
                    WampError.UNAVAILABLE,
                    WampError.TIMEOUT,
                    WampError.CANCELED);

    /** The errors with which client libraries report an uncaught exception, with its text. */
    private static final Set<Uri> CRASHES =
            Set.of(Uri.of("wamp.error.runtime_error"), Uri.of("wamp.error.invocation_exception"));

    private final AuthProcedureClient procedureClient;

    /**
     * One call to an authenticator.
     *
     * @param realm the realm that the client is joining
     * @param isRealmRequested whether HELLO named that realm
     * @param authid the client's authid, or {@code null} if it has none
     */
    public record Request(
            Uri realm,
            boolean isRealmRequested,
            @Nullable String authid,
            Map<String, @Nullable Object> details) {
        /** Returns a copy with one more detail. */
        public Request with(String key, String value) {
            var extended = new LinkedHashMap<String, @Nullable Object>(details);
            extended.put(key, value);
            return new Request(realm, isRealmRequested, authid, extended);
        }

        @SuppressWarnings("NullAway") // Payloads may contain null.
        private Payload payload() {
            return Payload.of(isRealmRequested ? realm.toString() : null, authid, details);
        }

        /** Omits the details, which may contain secrets. */
        @Override
        public String toString() {
            return "Request[" + realm + ", " + authid + "]";
        }
    }

    public DynamicAuthenticator(AuthProcedureClient procedureClient) {
        this.procedureClient = procedureClient;
    }

    /**
     * Calls the authenticator. The result is empty if the client is rejected without a reason. The
     * stage fails with {@link LoginRejectedException} if the procedure gave a reason, and with
     * {@link WampException} if it is unavailable.
     *
     * @param host the realm of the procedure, or {@code null} if it is missing or does not share
     *     the procedure
     */
    public CompletionStage<Optional<DynamicAuthResult>> authenticate(
            @Nullable RealmSecurity host, AuthenticatorConfig config, Request request) {
        if (host == null) {
            warn(
                    request.realm(),
                    config,
                    "realm "
                            + config.realm()
                            + " does not exist or does not list this realm in shared_authenticators");
            return CompletableFuture.failedStage(unavailable());
        }
        var parser =
                new DynamicAuthResultParser(
                        request.realm(), request.authid(), config.defaultRole());
        return procedureClient
                .call(request.realm(), host, config.procedure(), request.payload())
                .thenApply(
                        result -> {
                            DynamicAuthResult parsed = parser.parse(result);
                            procedureClient.reportSuccess(request.realm(), config.procedure());
                            return Optional.of(parsed);
                        })
                .exceptionally(failure -> handleFailure(request.realm(), config, failure));
    }

    private Optional<DynamicAuthResult> handleFailure(
            Uri realm, AuthenticatorConfig config, Throwable failure) {
        Throwable cause = WampException.unwrap(failure);
        if (cause instanceof TimeoutException
                || (cause instanceof WampException outage && OUTAGES.contains(outage.error()))) {
            warn(realm, config, "the procedure is unavailable: " + cause);
            throw unavailable();
        }
        if (!(cause instanceof WampException error) || CRASHES.contains(error.error())) {
            warn(realm, config, String.valueOf(cause));
            return Optional.empty();
        }
        procedureClient.reportSuccess(realm, config.procedure());
        if (!error.error().equals(WampError.AUTHENTICATION_FAILED)) {
            String text = error.text();
            String message = text.isEmpty() ? JoinDecision.AUTHENTICATION_FAILED.message() : text;
            throw new LoginRejectedException(new JoinDecision.Rejected(error.error(), message));
        }
        return Optional.empty();
    }

    private static WampException unavailable() {
        return new WampException(WampError.UNAVAILABLE, Payload.EMPTY);
    }

    /** Logs, with a rate limit, why a client is rejected. */
    public void warn(Uri realm, AuthenticatorConfig config, String reason) {
        procedureClient.reportFailure(
                realm, config.procedure(), "rejecting authentication: " + reason);
    }
}
