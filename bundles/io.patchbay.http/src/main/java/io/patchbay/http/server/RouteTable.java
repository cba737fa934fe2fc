package io.patchbay.http.server;

import io.patchbay.api.http.HttpRoute;
import io.patchbay.http.spi.HttpUpgrade;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The routes and upgrades of one listener. If several have the same path, the first one registered
 * is used until it is removed. Thread-safe; lookups read a copy-on-write snapshot without locking.
 */
final class RouteTable {
    private static final String SUBTREE = "/*";

    private volatile List<HttpRoute> routes = List.of();
    private volatile List<HttpUpgrade> upgrades = List.of();

    synchronized void add(HttpRoute route) {
        routes = with(routes, route);
    }

    synchronized void remove(HttpRoute route) {
        routes = without(routes, route);
    }

    synchronized void add(HttpUpgrade upgrade) {
        upgrades = with(upgrades, upgrade);
    }

    synchronized void remove(HttpUpgrade upgrade) {
        upgrades = without(upgrades, upgrade);
    }

    boolean isEmpty() {
        return routes.isEmpty() && upgrades.isEmpty();
    }

    Optional<HttpUpgrade> upgrade(String path) {
        return upgrades.stream().filter(upgrade -> upgrade.path().equals(path)).findFirst();
    }

    /** Finds the route with the exact path, or else the one with the longest matching prefix. */
    Optional<HttpRoute> route(String path) {
        HttpRoute best = null;
        int length = -1;
        for (HttpRoute route : routes) {
            String pattern = route.path();
            if (pattern.equals(path)) {
                return Optional.of(route);
            }
            if (pattern.length() > length && matchesPrefix(path, pattern)) {
                best = route;
                length = pattern.length();
            }
        }
        return Optional.ofNullable(best);
    }

    private static boolean matchesPrefix(String path, String pattern) {
        return pattern.endsWith(SUBTREE)
                && path.startsWith(pattern.substring(0, pattern.length() - 1));
    }

    private static <T> List<T> with(List<T> list, T added) {
        var changed = new ArrayList<>(list);
        changed.add(added);
        return List.copyOf(changed);
    }

    private static <T> List<T> without(List<T> list, T removed) {
        return list.stream().filter(element -> element != removed).toList();
    }
}
