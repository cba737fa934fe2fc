package io.patchbay.gateway.rest.route;

import io.patchbay.gateway.rest.route.PathTrie.Leaf;
import io.patchbay.support.http.PercentEncoding;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Maps hosts and paths to endpoints. Once built, it is read-only and safe to read from any thread;
 * a change requires a new table.
 */
public final class ApiRouteTable {
    private static final String ANY_HOST = "_";

    private final Map<String, PathTrie> exactHosts = new LinkedHashMap<>();
    private final Map<Pattern, PathTrie> hostPatterns = new LinkedHashMap<>();
    private final PathTrie anyHost = new PathTrie();

    /**
     * The result of a route lookup.
     *
     * @param bindings the percent-encoded path parameters
     */
    public record Match(Endpoint endpoint, Map<String, String> bindings) {}

    /**
     * Adds a route unless an equivalent one exists.
     *
     * @param host the host, or {@code _} for any; labels that start with a colon are wildcards, as
     *     in {@code shop.:_}
     * @return the pattern of the existing route, if any
     */
    public Optional<PathPattern> add(String host, PathPattern path, Endpoint endpoint) {
        return trieFor(host).add(path, endpoint).map(Leaf::pattern);
    }

    private PathTrie trieFor(String host) {
        String name = withoutOuterDots(host.toLowerCase(Locale.ROOT));
        if (name.equals(ANY_HOST)) {
            return anyHost;
        }
        if (!name.contains(":")) {
            return exactHosts.computeIfAbsent(name, key -> new PathTrie());
        }
        var regex = new StringBuilder();
        for (String label : name.split("\\.")) {
            regex.append(regex.isEmpty() ? "" : "\\.");
            regex.append(label.startsWith(":") ? "[^.]+" : Pattern.quote(label));
        }
        return hostPatterns.entrySet().stream()
                .filter(entry -> entry.getKey().pattern().equals(regex.toString()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElseGet(
                        () -> {
                            var trie = new PathTrie();
                            hostPatterns.put(Pattern.compile(regex.toString()), trie);
                            return trie;
                        });
    }

    private static String withoutOuterDots(String host) {
        int start = host.startsWith(".") ? 1 : 0;
        int end = host.endsWith(".") ? host.length() - 1 : host.length();
        return start < end ? host.substring(start, end) : host;
    }

    /**
     * Finds a route, trying the exact host first, then host patterns, then the routes for any host.
     *
     * @param path the percent-encoded request path
     * @throws IllegalArgumentException if the percent-encoding is invalid
     */
    public Optional<Match> find(String host, String path) {
        String[] rawSegments = PathPattern.split(path);
        String[] segments =
                Stream.of(rawSegments).map(PercentEncoding::decode).toArray(String[]::new);
        PathTrie hostRoutes = exactHosts.get(withoutOuterDots(host));
        Optional<Match> found =
                hostRoutes == null ? Optional.empty() : find(hostRoutes, segments, rawSegments);
        for (Map.Entry<Pattern, PathTrie> pattern : hostPatterns.entrySet()) {
            if (found.isEmpty() && pattern.getKey().matcher(host).matches()) {
                found = find(pattern.getValue(), segments, rawSegments);
            }
        }
        return found.isPresent() ? found : find(anyHost, segments, rawSegments);
    }

    private static Optional<Match> find(PathTrie trie, String[] segments, String[] rawSegments) {
        var values = new ArrayList<String>(2);
        Leaf leaf = trie.find(segments, rawSegments, 0, values);
        return leaf == null
                ? Optional.empty()
                : Optional.of(new Match(leaf.endpoint(), bindings(leaf.names(), values)));
    }

    private static Map<String, String> bindings(List<String> names, List<String> values) {
        if (names.isEmpty()) {
            return Map.of();
        }
        var bindings = LinkedHashMap.<String, String>newLinkedHashMap(names.size());
        for (int i = 0; i < names.size(); i++) {
            bindings.put(names.get(i), values.get(i));
        }
        return bindings;
    }
}
