package io.patchbay.security.dynamic;

import io.patchbay.support.log.LogThrottle;
import io.patchbay.wamp.Uri;

import org.slf4j.Logger;

/**
 * Logs dynamic authenticator and authorizer failures, limited to one warning per procedure per
 * minute. Thread-safe.
 */
record RateLimitedLogger(Logger log, LogThrottle throttle) {
    private static final int MAX_PROCEDURES = 1_000;

    RateLimitedLogger(Logger log) {
        this(log, new LogThrottle(1, MAX_PROCEDURES));
    }

    void warn(Uri realm, Uri procedure, String message) {
        if (throttle.tryAcquire(procedure, System.nanoTime())) {
            log.warn("Dynamic auth procedure {} in realm {} failed; {}", procedure, realm, message);
        }
    }
}
