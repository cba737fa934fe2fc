package io.patchbay.api.http;

import static io.patchbay.api.config.SettingsBinder.require;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.wamp.format.LetterCase;

import java.util.List;
import java.util.regex.Pattern;

/**
 * An allowlist for the {@code Origin} header, for use as a component of a settings record. It
 * protects browser users from cross-site requests; other clients can omit or forge the header.
 * Immutable.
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
            Pattern.compile(
                    "[a-z][a-z0-9+.-]*+://(localhost|127(\\.\\d{1,3}){3}|\\[::1])(:\\d++)?");
    private static final Pattern PATTERN_SYNTAX =
            Pattern.compile("null|[a-z*][a-z0-9+.*-]*+://[^/@\\s]++");

    /** Keeps an asterisk from matching a path or user information. */
    private static final Pattern ORIGIN_SYNTAX = Pattern.compile("[^/@:]*+://[^/@]*+");

    public AllowedOrigins {
        for (String pattern : patterns) {
            boolean isKeyword = pattern.equals(ANY) || pattern.equals(LOOPBACK);
            require(
                    isKeyword || PATTERN_SYNTAX.matcher(LetterCase.lower(pattern)).matches(),
                    "origins",
                    "*, loopback, null or origins like https://example.com and"
                            + " https://*.example.com, separated by commas");
        }
    }

    /** Returns whether the {@code Origin} header value matches an entry, ignoring case. */
    public boolean allows(String origin) {
        String lowercase = LetterCase.lower(origin);
        return patterns.stream().anyMatch(pattern -> matches(pattern, lowercase));
    }

    private static boolean matches(String pattern, String origin) {
        return switch (pattern) {
            case ANY -> true;
            case LOOPBACK -> LOOPBACK_ORIGIN.matcher(origin).matches();
            default ->
                    pattern.contains(ANY)
                            ? matchesWildcards(LetterCase.lower(pattern), origin)
                            : LetterCase.lower(pattern).equals(origin);
        };
    }

    /** An asterisk matches any characters of the scheme, host or port. Does not backtrack. */
    private static boolean matchesWildcards(String pattern, String origin) {
        String[] literals = pattern.split("\\*", -1);
        if (!ORIGIN_SYNTAX.matcher(origin).matches() || !origin.startsWith(literals[0])) {
            return false;
        }
        int position = literals[0].length();
        for (int i = 1; i < literals.length - 1; i++) {
            int found = origin.indexOf(literals[i], position);
            if (found < 0) {
                return false;
            }
            position = found + literals[i].length();
        }
        return origin.substring(position).endsWith(literals[literals.length - 1]);
    }
}
