package io.patchbay.http.spi;

import static io.patchbay.api.config.SettingsBinder.require;

import com.google.re2j.Pattern;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.support.log.LogThrottle;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Locale;

/**
 * An allowlist for the {@code Origin} header. It protects browser users from cross-site
 * connections; other clients can omit or forge the header. Immutable.
 */
public record AllowedOrigins(
        @Setting(key = "origins", byDefault = "loopback")
                @Description(
                        "Comma-separated origins of the web pages that may connect: `loopback`,"
                                + " `null`, `*`, or an origin with optional wildcards, such as"
                                + " `https://*.example.com`.")
                List<String> patterns) {

    private static final String ANY = "*";
    private static final String LOOPBACK = "loopback";
    private static final Pattern LOOPBACK_ORIGIN =
            Pattern.compile("[a-z][a-z0-9+.-]*://(localhost|127(\\.\\d{1,3}){3}|\\[::1])(:\\d+)?");
    private static final Pattern PATTERN_SYNTAX =
            Pattern.compile("null|[a-z*][a-z0-9+.*-]*://[^/@\\s]+");

    private static final int MAX_LOGGED_LENGTH = 200;
    private static final Logger LOG = LoggerFactory.getLogger(AllowedOrigins.class);
    private static final LogThrottle WARNINGS = new LogThrottle(1, 5);

    public AllowedOrigins {
        for (String pattern : patterns) {
            boolean isKeyword = pattern.equals(ANY) || pattern.equals(LOOPBACK);
            require(
                    isKeyword || PATTERN_SYNTAX.matches(pattern.toLowerCase(Locale.ROOT)),
                    "origins",
                    "*, loopback, null or origins like https://example.com and"
                            + " https://*.example.com, separated by commas");
        }
    }

    /**
     * Returns whether the {@code Origin} header value matches an entry, ignoring case. Logs a
     * limited number of refusals.
     */
    public boolean allows(String origin) {
        String lowercase = origin.toLowerCase(Locale.ROOT);
        boolean isAllowed = patterns.stream().anyMatch(pattern -> matches(pattern, lowercase));
        if (!isAllowed) {
            String logged = origin.substring(0, Math.min(origin.length(), MAX_LOGGED_LENGTH));
            if (WARNINGS.tryAcquire(logged, System.nanoTime())) {
                LOG.warn(
                        "Origin {} is not in the transport's setting origins = {}; refusing the request",
                        logged,
                        patterns);
            }
        }
        return isAllowed;
    }

    private static boolean matches(String pattern, String origin) {
        return switch (pattern) {
            case ANY -> true;
            case LOOPBACK -> LOOPBACK_ORIGIN.matches(origin);
            default -> {
                String lowercase = pattern.toLowerCase(Locale.ROOT);
                yield lowercase.contains(ANY)
                        ? glob(lowercase).matches(origin)
                        : lowercase.equals(origin);
            }
        };
    }

    /**
     * Compiles a pattern in which an asterisk matches any characters of the scheme, host or port.
     */
    private static Pattern glob(String pattern) {
        return Pattern.compile(Pattern.quote(pattern).replace("\\*", "[^/@]*"));
    }
}
