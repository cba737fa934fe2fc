package io.patchbay.identity.oidcclient;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.session.WampException;
import io.patchbay.jwt.IssuerException;
import io.patchbay.support.log.RateLimitedLog;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** A failed OpenID Connect login or logout. The message is shown in the browser. */
final class OidcLoginException extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final Logger LOG = LoggerFactory.getLogger(OidcLoginException.class);

    private static final RateLimitedLog LIMITED_LOG = new RateLimitedLog(LOG, 10, 100);

    private final int status;

    /** The cause for operators, which the browser does not see. */
    private final @Nullable String detail;

    OidcLoginException(int status, String message) {
        this(status, message, null);
    }

    OidcLoginException(int status, String message, @Nullable String detail) {
        super(message, null, false, false);
        this.status = status;
        this.detail = detail;
    }

    String reason() {
        return detail == null ? String.valueOf(getMessage()) : detail;
    }

    /** Logs a failure and converts it to an error page. */
    static HttpResponse toResponse(Throwable failure) {
        Throwable cause = WampException.unwrap(failure);
        if (cause instanceof OidcLoginException error) {
            log(Level.INFO, String.valueOf(error.getMessage()), error.detail);
            return error.page();
        }
        if (cause instanceof IssuerException error) {
            log(Level.INFO, "The request to the identity provider failed", error.getMessage());
            return error.isOutage()
                    ? page(503, "The identity provider is unavailable")
                    : page(502, "The request to the identity provider failed");
        }
        if (cause instanceof WampException error && error.error().equals(WampError.UNAVAILABLE)) {
            return page(503, "The service is temporarily unavailable; try again");
        }
        boolean isMisconfigured = cause instanceof ConfigException;
        log(
                Level.ERROR,
                isMisconfigured ? "The provider is misconfigured" : "Unexpected error",
                cause);
        return page(502, "Login is currently unavailable");
    }

    /**
     * Limits the rate per reason and omits stack traces, because any client can cause a failure.
     */
    private static void log(Level level, String reason, @Nullable Object detail) {
        LIMITED_LOG
                .limit(LOG.atLevel(level), reason)
                .log(
                        "OpenID Connect login failed: {}",
                        detail == null ? reason : reason + ": " + detail);
    }

    HttpResponse page() {
        return page(status, String.valueOf(getMessage()));
    }

    private static HttpResponse page(int status, String text) {
        return HttpResponse.of(status, "text/plain; charset=utf-8", text + "\n")
                .withHeader("cache-control", "no-store");
    }
}
