package io.patchbay.gateway.rest.route;

import com.google.re2j.Pattern;

import io.patchbay.http.spi.PathPattern;
import io.patchbay.http.spi.PathTrie;
import io.patchbay.http.spi.PathTrie.Match;
import io.patchbay.support.http.PercentEncoding;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Maps hosts and paths to endpoints. Once built, it is read-only and safe to read from any thread;
 * a change requires a new table.
 */
public final class ApiRouteTable {
    private static final String ANY_HOST = "_";

    private final Map<String, Routes> exactHosts = new LinkedHashMap<>();
    private final Map<String, HostPattern> hostPatterns = new LinkedHashMap<>();
    private final Routes anyHost = new Routes();

    /**
     * The routes of one host.
     *
     * @param folded the same routes after {@link PathVariants#fold}, which can merge several
     * @param foldedByPattern the values of {@code folded}
     */
    private record Routes(
            PathTrie<PathEndpoint> exact,
            PathTrie<Set<PathEndpoint>> folded,
            Map<PathPattern, Set<PathEndpoint>> foldedByPattern) {
        Routes() {
            this(new PathTrie<>(), new PathTrie<>(), new HashMap<>());
        }

        void addFolded(PathPattern path, PathEndpoint endpoint) {
            var pattern =
                    new PathPattern(path.segments().stream().map(PathVariants::fold).toList());
            var endpoints = new HashSet<PathEndpoint>();
            PathPattern key = folded.add(pattern, endpoints).orElse(pattern);
            foldedByPattern.computeIfAbsent(key, absent -> endpoints).add(endpoint);
        }
    }

    private record HostPattern(Pattern regex, Routes routes) {
        HostPattern(String regex) {
            this(Pattern.compile(regex), new Routes());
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
        Routes routes = routesFor(host);
        routes.addFolded(path, endpoint);
        return routes.exact.add(path, endpoint);
    }

    private Routes routesFor(String host) {
        String name = withoutOuterDots(host.toLowerCase(Locale.ROOT));
        if (name.equals(ANY_HOST)) {
            return anyHost;
        }
        if (!name.contains(":")) {
            return exactHosts.computeIfAbsent(name, key -> new Routes());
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

        return find(host, routes -> routes.exact.find(path));
    }

    private <T> Optional<T> find(String host, Function<Routes, Optional<T>> lookup) {
        Routes hostRoutes = exactHosts.get(withoutOuterDots(host));
        Optional<T> found = hostRoutes == null ? Optional.empty() : lookup.apply(hostRoutes);
        for (HostPattern pattern : hostPatterns.values()) {
            if (found.isEmpty() && pattern.regex.matcher(host).matches()) {
                found = lookup.apply(pattern.routes);
            }
        }
        return found.isPresent() ? found : lookup.apply(anyHost);
    }

    /**
     * Returns whether an upstream server could take the path for one of another route, whose
     * security the request would then bypass.
     *
     * @param path the percent-encoded request path
     * @param matched the endpoint that {@link #find} returned for it
     */
    public boolean isAmbiguous(String host, String path, PathEndpoint matched) {
        Optional<Set<String>> variants = PathVariants.of(path);
        if (variants.isEmpty()) {
            return true;
        }
        for (String variant : variants.get()) {
            if (foldsToOtherRoute(host, variant, matched)
                    || (!variant.equals(path) && matchesOtherRoute(host, variant, matched))) {
                return true;
            }
        }
        return false;
    }

    private boolean matchesOtherRoute(String host, String path, PathEndpoint matched) {
        return find(host, path).filter(match -> !match.endpoint().equals(matched)).isPresent();
    }

    private boolean foldsToOtherRoute(String host, String path, PathEndpoint matched) {
        var folded = new ArrayList<String>();
        for (String encoded : PathPattern.split(path)) {
            String segment = PathVariants.fold(PercentEncoding.decode(encoded));
            if (segment.equals(".") || segment.equals("..")) {
                return true;
            }
            if (!segment.isEmpty()) {
                folded.add(segment);
            }
        }
        String[] segments = folded.toArray(new String[0]);
        return find(host, routes -> routes.folded.find(segments))
                .filter(endpoints -> !endpoints.contains(matched))
                .isPresent();
    }
}
