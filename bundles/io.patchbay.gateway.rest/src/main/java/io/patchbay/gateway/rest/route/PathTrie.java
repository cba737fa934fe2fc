package io.patchbay.gateway.rest.route;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A trie of path segments, so that lookup cost depends on the path length rather than the number of
 * routes. Literals take precedence over parameters, and parameters over the catch-all. Must be
 * fully built before it is read.
 */
final class PathTrie {
    private final Map<String, PathTrie> literalChildren = new HashMap<>();
    private @Nullable PathTrie parameterChild;
    private @Nullable Leaf catchAll;
    private @Nullable Leaf leaf;

    record Leaf(PathPattern pattern, List<String> names, Endpoint endpoint) {}

    /**
     * Adds a route unless an equivalent one exists.
     *
     * @return the existing route, if any
     */
    Optional<Leaf> add(PathPattern pattern, Endpoint endpoint) {
        PathTrie node = this;
        var added = new Leaf(pattern, pattern.parameterNames(), endpoint);
        for (String segment : pattern.segments()) {
            if (segment.equals(PathPattern.CATCH_ALL)) {
                Leaf existing = node.catchAll;
                node.catchAll = existing == null ? added : existing;
                return Optional.ofNullable(existing);
            }
            node = node.child(segment);
        }
        Leaf existing = node.leaf;
        node.leaf = existing == null ? added : existing;
        return Optional.ofNullable(existing);
    }

    private PathTrie child(String segment) {
        if (!PathPattern.isParameter(segment)) {
            return literalChildren.computeIfAbsent(segment, key -> new PathTrie());
        }
        if (parameterChild == null) {
            parameterChild = new PathTrie();
        }
        return parameterChild;
    }

    /**
     * Finds the most specific route by backtracking, or returns {@code null}.
     *
     * @param rawSegments the percent-encoded segments
     * @param values receives the percent-encoded parameter values
     */
    @Nullable Leaf find(String[] path, String[] rawSegments, int index, List<String> values) {
        if (index == path.length) {
            return leaf == null && catchAll != null
                    ? matchCatchAll(rawSegments, index, values)
                    : leaf;
        }
        PathTrie exact = literalChildren.get(path[index]);
        Leaf found = exact == null ? null : exact.find(path, rawSegments, index + 1, values);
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

    private @Nullable Leaf matchCatchAll(String[] rawSegments, int index, List<String> values) {
        values.add(String.join("/", List.of(rawSegments).subList(index, rawSegments.length)));
        return catchAll;
    }
}
