package io.patchbay.gateway.rest.route;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Enumerates the ways in which common HTTP servers may interpret a request path. Thread-safe. */
final class PathVariants {
    /** Bounds the work per request. Ordinary paths have one or two variants. */
    private static final int MAX_VARIANTS = 16;

    /** The rewrites that a server may or may not apply, in the order in which it would. */
    private static final List<Rewrite> REWRITES =
            List.of(
                    new Rewrite(";[^/]*", ""), // path parameters, removed before decoding
                    new Rewrite("%25(?=[0-9a-f]{2})", "%"), // decoding twice
                    new Rewrite("%2f", "/"),
                    new Rewrite("\\\\|%5c", "/"),
                    new Rewrite("(?:;|%3b)[^/]*", ""), // path parameters, removed after decoding
                    new Rewrite("(?:%3f|%23|%00).*", "")); // parsing the decoded path again

    private record Rewrite(Pattern pattern, String replacement) {
        Rewrite(String regex, String replacement) {
            this(Pattern.compile(regex, Pattern.CASE_INSENSITIVE), replacement);
        }
    }

    private PathVariants() {}

    /** Returns a percent-encoded path and its variants, or empty if there are too many. */
    static Optional<Set<String>> of(String path) {
        var variants = new HashSet<>(Set.of(path));
        if (path.chars().noneMatch(c -> c == '%' || c == ';' || c == '\\')) {
            return Optional.of(variants);
        }
        for (Rewrite rewrite : REWRITES) {
            for (String variant : List.copyOf(variants)) {
                variants.add(rewrite.pattern.matcher(variant).replaceAll(rewrite.replacement));
            }
            if (variants.size() > MAX_VARIANTS) {
                return Optional.empty();
            }
        }
        return Optional.of(variants);
    }

    /** Ignores case and trailing dots and spaces in a decoded segment, as some file systems do. */
    static String fold(String segment) {
        int end = segment.length();
        while (end > 0 && (segment.charAt(end - 1) == '.' || segment.charAt(end - 1) == ' ')) {
            end--;
        }
        return (end == 0 ? segment : segment.substring(0, end)).toLowerCase(Locale.ROOT);
    }
}
