package io.patchbay.support.log;

import io.patchbay.api.config.ConfigReader;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Set;

/** Detects misspelled authentication methods. They are not errors because plug-ins add methods. */
public final class AuthMethodNames {
    private static final Logger LOG = LoggerFactory.getLogger(AuthMethodNames.class);
    private static final LogThrottle LOG_THROTTLE = new LogThrottle(5, 100);
    private static final Set<String> BUILT_IN =
            Set.of(
                    "anonymous",
                    "cookie",
                    "cryptosign",
                    "jwt",
                    "oauth2",
                    "password",
                    "ticket",
                    "tls",
                    "trust",
                    "wamp-scram",
                    "wampcra");

    private AuthMethodNames() {}

    /** Logs a warning if the method at a position is a near miss of a built-in one. */
    public static void warnIfMisspelled(ConfigReader position, String method) {
        ConfigReader.nearMiss(method, BUILT_IN)
                .filter(closest -> LOG_THROTTLE.tryAcquire(method, System.nanoTime()))
                .ifPresent(
                        closest ->
                                LOG.warn(
                                        "{}: '{}' is not a built-in authentication method; the closest is '{}'",
                                        position,
                                        method,
                                        closest));
    }
}
