package io.patchbay.gateway.rest.route;

import io.patchbay.support.http.PathPattern;
import io.patchbay.support.http.PathTrie;
import io.patchbay.support.http.PathTrie.Match;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Maps hosts and paths to endpoints. Once built, it is read-only and safe to read from any thread;
 * a change requires a new table.
 */
public final class ApiRouteTable {
    private static final String ANY_HOST = "_";

    private final Map<String, PathTrie<PathEndpoint>> exactHosts = new LinkedHashMap<>();
    private final Map<String, HostPattern> hostPatterns = new LinkedHashMap<>();
    private final PathTrie<PathEndpoint> anyHost = new PathTrie<>();

    private record HostPattern(Pattern regex, PathTrie<PathEndpoint> routes) {
        HostPattern(String regex) {
            this(Pattern.compile(regex), new PathTrie<>());
        }
    }

    /**
     * Adds a route unless an equivalent one exists.
     *
     * @param host the host, or {@code _} for any; labels that start with a colon are wildcards, as
     *     in {@code shop.:_}
     * @return the pattern of the existing route, if any
     */
    public Optional<PathPattern> add(String host, PathPattern path, PathEndpoint endpoint) {
        return trieFor(host).add(path, endpoint);
    }

    private PathTrie<PathEndpoint> trieFor(String host) {
        String name = withoutOuterDots(host.toLowerCase(Locale.ROOT));
        if (name.equals(ANY_HOST)) {
            return anyHost;
        }
        if (!name.contains(":")) {
            return exactHosts.computeIfAbsent(name, key -> new PathTrie<>());
        }
        String regex =
                Stream.of(name.split("\\."))
                        .map(label -> label.startsWith(":") ? "[^.]+" : Pattern.quote(label))
                        .collect(Collectors.joining("\\."));
        return hostPatterns.computeIfAbsent(regex, HostPattern::new).routes;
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
    public Optional<Match<PathEndpoint>> find(String host, String path) {

        PathTrie<PathEndpoint> hostRoutes = exactHosts.get(withoutOuterDots(host));
        Optional<Match<PathEndpoint>> found =
                hostRoutes == null ? Optional.empty() : hostRoutes.find(path);
        for (HostPattern pattern : hostPatterns.values()) {
            if (found.isEmpty() && pattern.regex.matcher(host).matches()) {
                found = pattern.routes.find(path);
            }
        }
        return found.isPresent() ? found : anyHost.find(path);
    }
}
