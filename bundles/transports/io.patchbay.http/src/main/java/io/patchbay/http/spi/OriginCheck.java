package io.patchbay.http.spi;

import io.patchbay.api.http.AllowedOrigins;
import io.patchbay.support.log.RateLimitedLog;

import org.slf4j.LoggerFactory;

import java.util.List;

/** Applies the {@link AllowedOrigins} of a transport. Thread-safe. */
public final class OriginCheck {
    private static final int MAX_LOGGED_LENGTH = 200;
    private static final RateLimitedLog LOG =
            new RateLimitedLog(LoggerFactory.getLogger(OriginCheck.class), 1, 5);

    private OriginCheck() {}

    /**
     * Returns whether all {@code Origin} headers are allowed. Logs a limited number of refusals.
     */
    public static boolean passes(AllowedOrigins allowed, List<String> origins) {
        for (String origin : origins) {
            if (!allowed.allows(origin)) {
                logRefusal(allowed, origin);
                return false;
            }
        }
        return true;
    }

    private static void logRefusal(AllowedOrigins allowed, String origin) {
        String logged = origin.substring(0, Math.min(origin.length(), MAX_LOGGED_LENGTH));
        LOG.atWarn(logged)
                .log(
                        "Origin {} is not in the transport's setting origins = {}; refusing the request",
                        logged,
                        allowed.patterns());
    }
}
