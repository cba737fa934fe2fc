package io.patchbay.http.server;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.http.spi.HttpUpgrade;
import io.patchbay.spi.deploy.Deployment;
import io.patchbay.support.plugin.Providers;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The routes and upgrades of one listener. {@link Providers} selects among those with the same
 * path. Thread-safe.
 */
final class RouteTable {
    private static final String SUBTREE = "/*";

    private final Providers<HttpRoute> routes = new Providers<>(HttpRoute.class);
    private final Providers<HttpUpgrade> upgrades = new Providers<>(HttpUpgrade.class);

    private final Set<Deployment> deployments = ConcurrentHashMap.newKeySet();

    void deploymentStarted(Deployment deployment) {
        deployments.add(deployment);
    }

    void deploymentEnded(Deployment deployment) {
        deployments.remove(deployment);
    }

    /** Returns whether routes may be missing because a bundle is being deployed. */
    boolean isDeploying() {
        return !deployments.isEmpty();
    }

    void add(HttpRoute route, Map<String, ?> properties) {
        routes.add(route, properties, HttpRoute::path);
    }

    void remove(HttpRoute route) {
        routes.remove(route);
    }

    void add(HttpUpgrade upgrade, Map<String, ?> properties) {
        upgrades.add(upgrade, properties, HttpUpgrade::path);
    }

    void remove(HttpUpgrade upgrade) {
        upgrades.remove(upgrade);
    }

    boolean isEmpty() {
        return routes.asMap().isEmpty() && upgrades.asMap().isEmpty();
    }

    Optional<HttpUpgrade> upgrade(String path) {
        return find(upgrades.asMap(), path);
    }

    Optional<HttpRoute> route(String path) {
        Map<String, HttpRoute> byPath = routes.asMap();
        return find(byPath, path).or(() -> Optional.ofNullable(byPath.get(HttpRoute.FALLBACK)));
    }

    /** Finds the handler with the exact path, or else the one with the longest matching prefix. */
    private static <T> Optional<T> find(Map<String, T> byPath, String path) {
        T exact = byPath.get(path);
        if (exact != null) {
            return Optional.of(exact);
        }
        String longest = "";
        for (String pattern : byPath.keySet()) {
            if (pattern.length() > longest.length() && matchesPrefix(path, pattern)) {
                longest = pattern;
            }
        }
        return Optional.ofNullable(byPath.get(longest));
    }

    /** Returns the fallback route if the matched route declines the request, else that route. */
    HttpRoute applyFallback(HttpRoute matched, HttpRequest head) {
        HttpRoute fallback = routes.get(HttpRoute.FALLBACK);
        return fallback != null
                        && matched.path().equals(HttpRoute.CATCH_ALL)
                        && matched.declines(head)
                ? fallback
                : matched;
    }

    private static boolean matchesPrefix(String path, String pattern) {
        return pattern.endsWith(SUBTREE) && path.regionMatches(0, pattern, 0, pattern.length() - 1);
    }
}
