package io.patchbay.http.spi;

import io.patchbay.support.http.PercentEncoding;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A trie of path segments, so that lookup cost depends on the path length rather than the number of
 * routes. Literals take precedence over segments with embedded parameters, those over parameters,
 * and parameters over the catch-all. Must be fully built before it is read.
 */
public final class PathTrie<T> {
    private final Map<String, PathTrie<T>> literalChildren = new HashMap<>();

    /** Keyed by the literals around the embedded parameters, with the longest text first. */
    private final Map<List<String>, PathTrie<T>> templateChildren =
            new TreeMap<>(
                    Comparator.<List<String>>comparingInt(parts -> -String.join("", parts).length())
                            .thenComparing(parts -> String.join("/", parts)));

    private @Nullable PathTrie<T> parameterChild;
    private @Nullable Leaf<T> catchAll;
    private @Nullable Leaf<T> leaf;

    private record Leaf<T>(PathPattern pattern, List<String> names, T endpoint) {}

    /**
     * The result of a lookup.
     *
     * @param bindings the percent-encoded path parameters by name
     */
    public record Match<T>(T endpoint, Map<String, String> bindings) {}

    /**
     * Adds a route unless an equivalent one exists.
     *
     * @return the pattern of the existing route, if any
     */
    public Optional<PathPattern> add(PathPattern pattern, T endpoint) {
        PathTrie<T> node = this;
        var added = new Leaf<>(pattern, pattern.parameterNames(), endpoint);
        for (String segment : pattern.segments()) {
            if (segment.equals(PathPattern.CATCH_ALL)) {
                Leaf<T> existing = node.catchAll;
                node.catchAll = existing == null ? added : existing;
                return Optional.ofNullable(existing).map(Leaf::pattern);
            }
            node = node.child(segment);
        }
        Leaf<T> existing = node.leaf;
        node.leaf = existing == null ? added : existing;
        return Optional.ofNullable(existing).map(Leaf::pattern);
    }

    private PathTrie<T> child(String segment) {
        if (!PathPattern.isParameter(segment)) {
            List<String> literals = List.of(PathPattern.EMBEDDED_PARAMETER.split(segment, -1));
            return literals.size() > 1
                    ? templateChildren.computeIfAbsent(literals, key -> new PathTrie<>())
                    : literalChildren.computeIfAbsent(segment, key -> new PathTrie<>());
        }
        if (parameterChild == null) {
            parameterChild = new PathTrie<>();
        }
        return parameterChild;
    }

    /**
     * Finds the most specific route for a percent-encoded path. Empty segments are ignored.
     *
     * @throws IllegalArgumentException if the percent-encoding is invalid
     */
    public Optional<Match<T>> find(String path) {
        String[] rawSegments = PathPattern.split(path);
        var segments = new String[rawSegments.length];
        Arrays.setAll(segments, i -> PercentEncoding.decode(rawSegments[i]));
        var values = new ArrayList<String>(2);
        Leaf<T> found = find(segments, rawSegments, 0, values);
        if (found == null) {
            return Optional.empty();
        }
        var bindings = LinkedHashMap.<String, String>newLinkedHashMap(values.size());
        for (int i = 0; i < values.size(); i++) {
            bindings.put(found.names.get(i), values.get(i));
        }
        return Optional.of(new Match<>(found.endpoint, bindings));
    }

    /** Returns the endpoint of the most specific route for decoded segments, none of them empty. */
    public Optional<T> find(String[] segments) {
        Leaf<T> found = find(segments, segments, 0, new ArrayList<>(2));
        return found == null ? Optional.empty() : Optional.of(found.endpoint);
    }

    /**
     * Finds the most specific route by backtracking, or returns {@code null}.
     *
     * @param rawSegments the percent-encoded segments
     * @param values receives the percent-encoded parameter values
     */
    private @Nullable Leaf<T> find(
            String[] path, String[] rawSegments, int index, List<String> values) {
        if (index == path.length) {
            return leaf == null && catchAll != null
                    ? matchCatchAll(rawSegments, index, values)
                    : leaf;
        }
        PathTrie<T> exact = literalChildren.get(path[index]);
        Leaf<T> found = exact == null ? null : exact.find(path, rawSegments, index + 1, values);
        for (var template : templateChildren.entrySet()) {
            int previousSize = values.size();
            if (found == null && bind(template.getKey(), path[index], values)) {
                found = template.getValue().find(path, rawSegments, index + 1, values);
            }
            if (found == null) {
                values.subList(previousSize, values.size()).clear();
            }
        }
        if (found == null && parameterChild != null) {
            int previousSize = values.size();
            values.add(rawSegments[index]);
            found = parameterChild.find(path, rawSegments, index + 1, values);
            if (found == null) {
                values.subList(previousSize, values.size()).clear();
            }
        }
        return found == null && catchAll != null
                ? matchCatchAll(rawSegments, index, values)
                : found;
    }

    private @Nullable Leaf<T> matchCatchAll(String[] rawSegments, int index, List<String> values) {
        values.add(String.join("/", Arrays.copyOfRange(rawSegments, index, rawSegments.length)));
        return catchAll;
    }

    /** Adds the non-empty values between the literals of a decoded segment, if it has them all. */
    private static boolean bind(List<String> literals, String segment, List<String> values) {
        if (!segment.startsWith(literals.getFirst()) || !segment.endsWith(literals.getLast())) {
            return false;
        }
        int start = literals.getFirst().length();
        for (int i = 1; i < literals.size(); i++) {
            String literal = literals.get(i);
            int end =
                    i == literals.size() - 1
                            ? segment.length() - literal.length()
                            : segment.indexOf(literal, start + 1);
            if (end <= start) {
                return false;
            }
            values.add(PercentEncoding.encode(segment.substring(start, end)));
            start = end + literal.length();
        }
        return true;
    }
}
