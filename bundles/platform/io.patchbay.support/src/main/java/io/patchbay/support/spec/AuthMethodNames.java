package io.patchbay.support.spec;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.support.log.RateLimitedLog;

import org.slf4j.LoggerFactory;

import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;

/**
 * Detects misspelled authentication methods. A list of methods only draws a warning, because
 * plug-ins add methods.
 */
public final class AuthMethodNames {
    private static final RateLimitedLog LOG =
            new RateLimitedLog(LoggerFactory.getLogger(AuthMethodNames.class), 5, 100);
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

    /**
     * Rejects a method that no client could use.
     *
     * @param listed the methods of the realm, which include those of plug-ins
     * @throws io.patchbay.api.config.ConfigException if the method is neither built in nor listed
     */
    public static void requireKnown(ConfigReader method, Collection<String> listed) {
        var known = new TreeSet<>(BUILT_IN);
        known.addAll(listed);
        if (!known.contains(method.asString())) {
            throw method.invalid(
                    "a built-in authentication method or one of the realm's authmethods; the closest is \"%s\""
                            .formatted(
                                    ConfigReader.closest(method.asString(), known).orElseThrow()));
        }
    }

    /** Logs a warning if the method at a position is a near miss of a built-in one. */
    public static void warnIfMisspelled(ConfigReader position, String method) {
        ConfigReader.nearMiss(method, BUILT_IN)
                .ifPresent(
                        closest ->
                                LOG.atWarn(method)
                                        .log(
                                                "{}: '{}' is not a built-in authentication method; the closest is '{}'",
                                                position,
                                                method,
                                                closest));
    }
}
