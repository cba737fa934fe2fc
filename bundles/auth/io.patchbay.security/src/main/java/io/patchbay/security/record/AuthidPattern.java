package io.patchbay.security.record;

import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The pattern of a grant in which {@code {authid}} stands for the name of the session's user. The
 * name is always exactly one component, and different names give different components. Immutable.
 *
 * @param position the index of the only component that is the placeholder
 */
public record AuthidPattern(String text, int position) {
    public static final String PLACEHOLDER = "{authid}";

    /** Returns the pattern, or empty if the URI has no placeholder or uses it incorrectly. */
    public static Optional<AuthidPattern> of(Uri uri, MatchPolicy match) {
        String text = uri.toString();
        return text.contains(PLACEHOLDER) && findMistake(uri, match).isEmpty()
                ? Optional.of(
                        new AuthidPattern(
                                text, List.of(text.split("\\.", -1)).indexOf(PLACEHOLDER)))
                : Optional.empty();
    }

    /** Returns what was expected instead, or empty if the URI has no incorrect placeholder. */
    static Optional<String> findMistake(Uri uri, MatchPolicy match) {
        String text = uri.toString();
        if (!Stream.of(text.split("\\.", -1)).allMatch(AuthidPattern::isValidComponent)) {
            return Optional.of("no braces except in " + PLACEHOLDER + " as a whole component");
        }
        if (text.indexOf(PLACEHOLDER) != text.lastIndexOf(PLACEHOLDER)) {
            return Optional.of("at most one " + PLACEHOLDER);
        }
        if (match == MatchPolicy.PREFIX && text.endsWith(PLACEHOLDER)) {
            return Optional.of(
                    "\"" + text + ".\" (without the dot, it would also match longer names)");
        }
        // Every reserved namespace that the prefix could still lead to ends with this name.
        if (text.contains(PLACEHOLDER) && Uri.of(literalPrefix(text) + "bondy").isReserved()) {
            return Optional.of(
                    "a pattern that starts with the application's namespace, such as app."
                            + PLACEHOLDER
                            + ". (this one could match reserved URIs)");
        }
        return Optional.empty();
    }

    private static boolean isValidComponent(String component) {
        return component.equals(PLACEHOLDER)
                || !(component.contains("{") || component.contains("}"));
    }

    private static String literalPrefix(String text) {
        var prefix = new StringBuilder();
        for (String component : text.split("\\.", -1)) {
            if (component.isEmpty() || component.equals(PLACEHOLDER)) {
                break;
            }
            prefix.append(component).append('.');
        }
        return prefix.toString();
    }

    /**
     * Returns the pattern of one user.
     *
     * @param component a non-empty result of {@link Uri#toComponent}
     */
    public Uri expand(String component) {
        return Uri.of(text.replace(PLACEHOLDER, component));
    }
}
