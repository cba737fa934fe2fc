package io.patchbay.http.spi;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A URL path pattern, matched by {@link PathTrie}. Immutable.
 *
 * @param segments literals, {@code :name} parameters that match one segment, literals with embedded
 *     parameters such as <code>{id}.json</code>, or a trailing {@link #CATCH_ALL}
 */
public record PathPattern(List<String> segments) {
    /** Matches all remaining segments. */
    public static final String CATCH_ALL = "[...]";

    static final Pattern EMBEDDED_PARAMETER = Pattern.compile("\\{(\\w+)}");

    /**
     * Parses a pattern and expands its optional parts, which are in brackets, as in {@code
     * /api/[v1.0]/items}.
     *
     * @throws IllegalArgumentException if the pattern is invalid; the message describes the
     *     expected syntax
     */
    public static List<PathPattern> parse(String text) {
        if (!text.startsWith("/")) {
            throw new IllegalArgumentException("a path that begins with /");
        }
        return expandOptionalParts(text).map(PathPattern::parseExpanded).distinct().toList();
    }

    private static Stream<String> expandOptionalParts(String text) {
        int open = text.indexOf('[');
        if (open < 0 || text.startsWith(CATCH_ALL, open)) {
            return Stream.of(text);
        }
        int close = text.indexOf(']', open);
        if (close < 0) {
            throw new IllegalArgumentException("a closing ] for each [");
        }
        String before = text.substring(0, open);
        String after = text.substring(close + 1);
        return Stream.concat(
                expandOptionalParts(before + text.substring(open + 1, close) + after),
                expandOptionalParts(before + after));
    }

    private static PathPattern parseExpanded(String path) {
        List<String> segments = List.of(split(path));
        int catchAllIndex = segments.indexOf(CATCH_ALL);
        if (catchAllIndex >= 0 && catchAllIndex < segments.size() - 1) {
            throw new IllegalArgumentException(CATCH_ALL + " only as the last segment");
        }
        return new PathPattern(segments);
    }

    /** Returns this pattern followed by another. */
    public PathPattern append(PathPattern suffix) {
        return new PathPattern(Stream.concat(segments.stream(), suffix.segments.stream()).toList());
    }

    /** Returns the parameter names in path order. The catch-all is named {@code path}. */
    public List<String> parameterNames() {
        return segments.stream()
                .flatMap(
                        segment ->
                                isParameter(segment)
                                        ? Stream.of(parameterName(segment))
                                        : EMBEDDED_PARAMETER
                                                .matcher(segment)
                                                .results()
                                                .map(match -> match.group(1)))
                .toList();
    }

    /** Returns the pattern in OpenAPI syntax, such as {@code /items/{id}}. */
    public String toOpenApiPath() {
        return segments.stream()
                .map(segment -> isParameter(segment) ? "{" + parameterName(segment) + "}" : segment)
                .collect(Collectors.joining("/", "/", ""));
    }

    private static String parameterName(String segment) {
        return segment.equals(CATCH_ALL) ? "path" : segment.substring(1);
    }

    static boolean isParameter(String segment) {
        return segment.startsWith(":") || segment.equals(CATCH_ALL);
    }

    /** Splits a path into segments, ignoring empty ones such as that after a trailing slash. */
    public static String[] split(String path) {
        var segments = new ArrayList<String>();
        for (int start = 0; start < path.length(); ) {
            int slash = path.indexOf('/', start);
            int end = slash < 0 ? path.length() : slash;
            if (end > start) {
                segments.add(path.substring(start, end));
            }
            start = end + 1;
        }
        return segments.toArray(new String[0]);
    }

    @Override
    public String toString() {
        return "/" + String.join("/", segments);
    }
}
