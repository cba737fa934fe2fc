package io.patchbay.security.dynamic;

import io.patchbay.wamp.Uri;

import org.slf4j.Logger;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Logs dynamic authenticator and authorizer failures, limited to one warning per procedure per
 * minute. Thread-safe.
 */
record RateLimitedLogger(Logger log, Map<Uri, Long> lastLoggedNanos) {
    private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    RateLimitedLogger(Logger log) {
        this(log, new ConcurrentHashMap<>());
    }

    void warn(Uri realm, Uri procedure, String message) {
        long now = System.nanoTime();
        Long last = lastLoggedNanos.get(procedure);
        if (last == null || now - last >= INTERVAL_NANOS) {
            lastLoggedNanos.put(procedure, now);
            log.warn(
                    "Dynamic auth call failed in realm {} for procedure {}; {}",
                    realm,
                    procedure,
                    message);
        }
    }
}
