package io.patchbay.api.intercept;

import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;

import org.jspecify.annotations.Nullable;

import java.util.Set;

/**
 * Selects messages by realm, kind and URI. Immutable.
 *
 * @param realm the realm, which need not exist, or {@code null} for all realms
 * @param pattern matched against the topic or procedure like the pattern of a subscription
 */
public record Selector(
        @Nullable Uri realm, Set<MessageKind> kinds, MatchPolicy match, Uri pattern) {

    /**
     * @throws IllegalArgumentException if there is no kind, or the pattern is invalid or reserved
     */
    public Selector {
        kinds = Set.copyOf(kinds);
        if (kinds.isEmpty()) {
            throw new IllegalArgumentException("the selector of '" + pattern + "' has no kind");
        }
        boolean isValid =
                match == MatchPolicy.EXACT
                        ? pattern.isValid(UriRule.LOOSE)
                        : pattern.isValidPattern(UriRule.LOOSE);
        if (!isValid) {
            throw new IllegalArgumentException(
                    "'%s' is not a valid %s pattern".formatted(pattern, match.wireName()));
        }
        if (pattern.isReserved()) {
            throw new IllegalArgumentException(
                    "'" + pattern + "' is reserved and cannot be intercepted");
        }
    }

    /** Returns a selector for all realms. */
    public static Selector of(MatchPolicy match, String pattern, MessageKind... kinds) {
        return new Selector(null, Set.of(kinds), match, Uri.of(pattern));
    }

    /** Returns a copy that is limited to one realm. */
    public Selector inRealm(Uri uri) {
        return new Selector(uri, kinds, match, pattern);
    }
}
