package io.patchbay.spi.realm;

import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Compares URI patterns, and detects those that would never match. */
public final class UriPatterns {
    /** The wildcards of NATS, MQTT and AMQP. In WAMP, they are ordinary or invalid characters. */
    private static final Set<String> FOREIGN_WILDCARDS = Set.of("+", ">", "#");

    private UriPatterns() {}

    /**
     * Returns what was expected instead, as a noun phrase with the correct form, or empty if the
     * pattern can match what its author meant.
     */
    public static Optional<String> findMistake(Uri uri, MatchPolicy match) {
        return findForeignWildcard(uri)
                .or(() -> findEmptyComponent(uri, match))
                .or(() -> findInvalidCharacter(uri));
    }

    private static Optional<String> findInvalidCharacter(Uri uri) {
        return uri.isValidPattern(UriRule.LOOSE)
                ? Optional.empty()
                : Optional.of("a valid URI or URI pattern");
    }

    /** Like {@link #findMistake}, but only for the wildcards of other protocols. */
    public static Optional<String> findForeignWildcard(Uri uri) {
        List<String> components = List.of(uri.toString().split("\\.", -1));
        if (components.stream().noneMatch(UriPatterns::isForeignWildcard)) {
            return Optional.empty();
        }
        String correct =
                components.stream()
                        .map(component -> isForeignWildcard(component) ? "" : component)
                        .collect(Collectors.joining("."));
        String last = components.getLast();
        boolean isPrefix =
                components.subList(0, components.size() - 1).stream()
                                .noneMatch(
                                        component ->
                                                component.isEmpty() || isForeignWildcard(component))
                        && !last.equals("+");
        if (isPrefix && last.contains("*")) {
            correct += last.substring(0, last.indexOf('*'));
        }
        return Optional.of(
                "\"%s\" with match %s (*, +, > and # are not wildcards in WAMP)"
                        .formatted(correct, isPrefix ? "prefix" : "wildcard"));
    }

    private static boolean isForeignWildcard(String component) {
        return component.contains("*") || FOREIGN_WILDCARDS.contains(component);
    }

    private static Optional<String> findEmptyComponent(Uri uri, MatchPolicy match) {
        String text = uri.toString();
        boolean hasInnerGap = text.startsWith(".") || text.contains("..");
        boolean canMatch =
                switch (match) {
                    case EXACT -> !hasInnerGap && !text.isEmpty() && !text.endsWith(".");
                    case PREFIX -> !hasInnerGap;
                    case WILDCARD -> true;
                };
        return canMatch
                ? Optional.empty()
                : Optional.of(
                        "no empty component, or match %s (with match %s, it could never match)"
                                .formatted(hasInnerGap ? "wildcard" : "prefix", match.wireName()));
    }

    /** Returns whether the first pattern matches every URI that the second one matches. */
    public static boolean covers(MatchPolicy match, Uri uri, MatchPolicy policy, Uri pattern) {
        return switch (policy) {
            case EXACT -> match.matches(uri, pattern);
            case PREFIX -> match == MatchPolicy.PREFIX && pattern.startsWith(uri);
            case WILDCARD ->
                    switch (match) {
                        case EXACT -> pattern.equals(uri) && pattern.isValid(UriRule.LOOSE);
                        case PREFIX -> literalPrefix(pattern, policy).startsWith(uri.toString());
                        case WILDCARD -> match.matches(uri, pattern);
                    };
        };
    }

    /** Returns the text with which all URIs that a pattern matches start. It may be empty. */
    public static String literalPrefix(Uri uri, MatchPolicy match) {
        String pattern = uri.toString();
        if (match != MatchPolicy.WILDCARD) {
            return pattern;
        }
        if (pattern.isEmpty() || pattern.startsWith(".")) {
            return "";
        }
        int wildcard = pattern.indexOf("..");
        return wildcard < 0 ? pattern : pattern.substring(0, wildcard + 1);
    }
}
