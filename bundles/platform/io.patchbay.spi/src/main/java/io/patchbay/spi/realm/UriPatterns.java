package io.patchbay.spi.realm;

import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;

/** Compares URI patterns. */
public final class UriPatterns {
    private UriPatterns() {}

    /** Returns whether the first pattern matches every URI that the second one matches. */
    public static boolean covers(MatchPolicy match, Uri uri, MatchPolicy policy, Uri pattern) {
        return switch (policy) {
            case EXACT -> match.matches(uri, pattern);
            case PREFIX -> match == MatchPolicy.PREFIX && pattern.startsWith(uri);
            case WILDCARD ->
                    switch (match) {
                        case EXACT -> pattern.equals(uri) && pattern.isValid(UriRule.LOOSE);
                        case PREFIX -> literalPrefix(pattern.toString()).startsWith(uri.toString());
                        case WILDCARD -> match.matches(uri, pattern);
                    };
        };
    }

    /** Returns the prefix shared by all URIs that a wildcard pattern matches. */
    private static String literalPrefix(String pattern) {
        if (pattern.isEmpty() || pattern.startsWith(".")) {
            return "";
        }
        int wildcard = pattern.indexOf("..");
        return wildcard < 0 ? pattern : pattern.substring(0, wildcard + 1);
    }
}
