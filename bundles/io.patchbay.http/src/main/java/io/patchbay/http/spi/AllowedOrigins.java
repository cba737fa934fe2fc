package io.patchbay.http.spi;

import com.google.re2j.Pattern;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.support.log.LogThrottle;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/**
 * An allowlist for the {@code Origin} header. It protects browser users from cross-site
 * connections; other clients can omit or forge the header. Immutable.
 */
public final class AllowedOrigins {
    private static final String ANY = "*";
    private static final String LOOPBACK = "loopback";
    private static final Pattern LOOPBACK_ORIGIN =
            Pattern.compile("[a-z][a-z0-9+.-]*://(localhost|127(\\.\\d{1,3}){3}|\\[::1])(:\\d+)?");
    private static final Pattern PATTERN_SYNTAX =
            Pattern.compile("null|[a-z*][a-z0-9+.*-]*://[^/@\\s]+");

    private static final int MAX_LOGGED_LENGTH = 200;
    private static final Logger LOG = LoggerFactory.getLogger(AllowedOrigins.class);
    private static final LogThrottle WARNINGS = new LogThrottle(1, 5);

    private final List<String> patterns;
    private final Predicate<String> rule;

    private AllowedOrigins(List<String> patterns) {
        this.patterns = patterns;
        this.rule =
                patterns.stream().map(AllowedOrigins::rule).reduce(origin -> false, Predicate::or);
    }

    /**
     * Parses a setting with comma-separated entries: {@code loopback}, {@code null}, {@code *}, or
     * origins that may contain {@code *} wildcards.
     *
     * @throws io.patchbay.api.config.ConfigException if an entry is invalid
     */
    public static AllowedOrigins of(ConfigReader settings, String key) {
        List<String> patterns = settings.getStringList(key);
        for (String pattern : patterns) {
            boolean isKeyword = pattern.equals(ANY) || pattern.equals(LOOPBACK);
            if (!isKeyword && !PATTERN_SYNTAX.matches(pattern.toLowerCase(Locale.ROOT))) {
                throw settings.invalid(
                        key,
                        "*, loopback, null or origins like https://example.com and"
                                + " https://*.example.com, separated by commas");
            }
        }
        return new AllowedOrigins(patterns);
    }

    /**
     * Returns whether the {@code Origin} header value matches an entry, ignoring case. Logs a
     * limited number of refusals.
     */
    public boolean allows(String origin) {
        boolean isAllowed = rule.test(origin.toLowerCase(Locale.ROOT));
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

    private static Predicate<String> rule(String pattern) {
        return switch (pattern) {
            case ANY -> origin -> true;
            case LOOPBACK -> LOOPBACK_ORIGIN::matches;
            default -> glob(pattern.toLowerCase(Locale.ROOT))::matches;
        };
    }

    /**
     * Compiles a pattern in which an asterisk matches any characters of the scheme, host or port.
     */
    private static Pattern glob(String pattern) {
        return Pattern.compile(Pattern.quote(pattern).replace("\\*", "[^/@]*"));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof AllowedOrigins that && patterns.equals(that.patterns);
    }

    @Override
    public int hashCode() {
        return patterns.hashCode();
    }
}
