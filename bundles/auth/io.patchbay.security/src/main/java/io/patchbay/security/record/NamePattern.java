package io.patchbay.security.record;

import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The pattern of a grant in which a placeholder stands for a name: {@code {authid}} for that of the
 * session's user, or {@code {group}} for those of its groups. A name is always exactly one
 * component, and different names give different components. Immutable.
 *
 * @param position the index of the only component that is a placeholder
 */
public record NamePattern(String text, String placeholder, int position) {
    public static final String AUTHID = "{authid}";
    public static final String GROUP = "{group}";

    /** Returns the pattern, or empty if the URI has no placeholder or uses it incorrectly. */
    public static Optional<NamePattern> of(Uri uri, MatchPolicy match) {
        if (!hasPlaceholder(uri) || findMistake(uri, match).isPresent()) {
            return Optional.empty();
        }
        String text = uri.toString();
        String placeholder = text.contains(GROUP) ? GROUP : AUTHID;
        int position = List.of(text.split("\\.", -1)).indexOf(placeholder);
        return Optional.of(new NamePattern(text, placeholder, position));
    }

    static boolean hasPlaceholder(Uri uri) {
        return uri.toString().contains(AUTHID) || uri.toString().contains(GROUP);
    }

    public boolean isPerGroup() {
        return placeholder.equals(GROUP);
    }

    /** Returns what was expected instead, or empty if the URI has no incorrect placeholder. */
    static Optional<String> findMistake(Uri uri, MatchPolicy match) {
        String text = uri.toString();
        List<String> placeholders =
                Stream.of(text.split("\\.", -1)).filter(NamePattern::hasBraces).toList();
        if (placeholders.isEmpty()) {
            return Optional.empty();
        }
        if (!List.of(AUTHID, GROUP).containsAll(placeholders)) {
            return Optional.of(
                    "no braces except in " + AUTHID + " or " + GROUP + " as a whole component");
        }
        if (placeholders.size() > 1) {
            return Optional.of("at most one " + AUTHID + " or " + GROUP);
        }
        if (match == MatchPolicy.PREFIX && text.endsWith("}")) {
            return Optional.of(
                    "\"" + text + ".\" (without the dot, it would also match longer names)");
        }
        // Every reserved namespace that the prefix could still lead to ends with this name.
        if (Uri.of(literalPrefix(text) + "bondy").isReserved()) {
            return Optional.of(
                    "a pattern that starts with the application's namespace, such as app."
                            + placeholders.getFirst()
                            + ". (this one could match reserved URIs)");
        }
        return Optional.empty();
    }

    private static boolean hasBraces(String component) {
        return component.contains("{") || component.contains("}");
    }

    private static String literalPrefix(String text) {
        var prefix = new StringBuilder();
        for (String component : text.split("\\.", -1)) {
            if (component.isEmpty() || hasBraces(component)) {
                break;
            }
            prefix.append(component).append('.');
        }
        return prefix.toString();
    }

    /**
     * Returns the pattern for one name.
     *
     * @param component a non-empty result of {@link Uri#toComponent}
     */
    public Uri expand(String component) {
        return Uri.of(text.replace(placeholder, component));
    }
}
