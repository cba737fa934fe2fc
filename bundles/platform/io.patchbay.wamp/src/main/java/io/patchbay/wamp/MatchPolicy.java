package io.patchbay.wamp;

import java.util.Locale;

/**
 * The policy for matching a concrete URI against a subscription or registration ({@code
 * Options.match}).
 */
public enum MatchPolicy {
    EXACT,
    PREFIX,
    WILDCARD;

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

    /**
     * Returns the policy of a configured URI that has none: {@link #PREFIX} if it is empty or ends
     * with a dot, {@link #WILDCARD} if it has another empty component, and otherwise {@link
     * #EXACT}. WAMP messages do not use this rule; see {@link #of}.
     */
    public static MatchPolicy infer(Uri uri) {
        String text = uri.toString();
        if (text.isEmpty() || text.endsWith(".")) {
            return PREFIX;
        }
        return text.contains("..") || text.startsWith(".") ? WILDCARD : EXACT;
    }

    /** Returns whether the pattern matches a concrete URI under this policy. */
    public boolean matches(Uri pattern, Uri uri) {
        return switch (this) {
            case EXACT -> pattern.equals(uri);
            case PREFIX -> uri.startsWith(pattern);
            case WILDCARD -> uri.matchesWildcard(pattern);
        };
    }

    /** Returns the value used in {@code Options.match}. */
    public String wireName() {
        return wireName;
    }
}
