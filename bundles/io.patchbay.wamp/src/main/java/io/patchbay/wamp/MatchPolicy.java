package io.patchbay.wamp;

import java.util.Locale;

/**
 * The policy for matching a concrete URI against a subscription or registration ({@code
 * Options.match}).
 */
public enum MatchPolicy {
    EXACT {
        @Override
        public boolean matches(Uri pattern, Uri uri) {
            return pattern.equals(uri);
        }
    },
    PREFIX {
        @Override
        public boolean matches(Uri pattern, Uri uri) {
            return uri.startsWith(pattern);
        }
    },
    WILDCARD {
        @Override
        public boolean matches(Uri pattern, Uri uri) {
            return uri.matchesWildcard(pattern);
        }
    };

    private final String wireName = name().toLowerCase(Locale.ROOT);

    /**
     * Returns the policy given by {@code Options.match}, which defaults to {@link #EXACT}.
     *
     * @throws InvalidOptionException if the policy is unknown
     */
    public static MatchPolicy of(Dict options) {
        String match = options.string("match");
        return switch (match) {
            case null -> EXACT;
            case "exact" -> EXACT;
            case "prefix" -> PREFIX;
            case "wildcard" -> WILDCARD;
            default ->
                    throw new InvalidOptionException(
                            "match", match, "\"exact\", \"prefix\" or \"wildcard\"");
        };
    }

    /** Returns whether the pattern matches a concrete URI under this policy. */
    public abstract boolean matches(Uri pattern, Uri uri);

    /** Returns the value used in {@code Options.match}. */
    public String wireName() {
        return wireName;
    }
}
