package io.patchbay.management.rest.api;

import io.patchbay.api.management.ManagementOperation;
import io.patchbay.http.spi.PathPattern;
import io.patchbay.http.spi.PathTrie;
import io.patchbay.http.spi.PathTrie.Match;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The routes that a set of management operations declares. A plug-in never gets a request that a
 * built-in route matches. Immutable.
 */
final class AdminRoutes {
    private static final Logger LOG = LoggerFactory.getLogger(AdminRoutes.class);

    /** The paths that {@link AdminApi} serves without an operation. */
    private static final Set<String> RESERVED_PATHS =
            Set.of(AdminOpenApi.PATH, BrowserLogin.PATH, GenericCallRequest.PATH, ProblemList.PATH);

    private final List<ManagementOperation> operations;
    private final List<AdminRoute> all = new ArrayList<>();

    /** By method. Kept apart, because a literal segment would take precedence in a shared trie. */
    private final Map<String, PathTrie<AdminRoute>> builtIn = new HashMap<>();

    private final Map<String, PathTrie<AdminRoute>> plugIns = new HashMap<>();

    /** Treats all operations as built-in. */
    AdminRoutes(List<ManagementOperation> operations) {
        this(operations, operation -> true);
    }

    AdminRoutes(List<ManagementOperation> operations, Predicate<ManagementOperation> isBuiltIn) {
        this.operations = operations;
        var plugInRoutes = new ArrayList<AdminRoute>();
        for (ManagementOperation operation : operations) {
            Consumer<AdminRoute> add =
                    isBuiltIn.test(operation) ? route -> add(builtIn, route) : plugInRoutes::add;
            operation.routes().forEach(route -> add.accept(AdminRoute.of(operation, route)));
        }
        for (AdminRoute route : plugInRoutes) {
            if (isCoveredByBuiltIn(route)) {
                refuse(route, "a built-in route serves this path");
            } else {
                add(plugIns, route);
            }
        }
    }

    /** Looks the declared path up like a request, in which a parameter matches no literal. */
    private boolean isCoveredByBuiltIn(AdminRoute route) {
        PathTrie<AdminRoute> trie = builtIn.get(route.method());
        return RESERVED_PATHS.contains(route.path())
                || (trie != null && trie.find(route.path().replace("%", "%25")).isPresent());
    }

    private void add(Map<String, PathTrie<AdminRoute>> byMethod, AdminRoute route) {
        PathPattern pattern =
                PathPattern.parse(route.path().replace('{', ':').replace("}", "")).getFirst();
        PathTrie<AdminRoute> trie =
                byMethod.computeIfAbsent(route.method(), method -> new PathTrie<>());
        if (trie.add(pattern, route).isEmpty()) {
            all.add(route);
        } else {
            refuse(route, "another operation has the same route");
        }
    }

    private static void refuse(AdminRoute route, String reason) {
        LOG.error(
                "Refusing admin API route {} {} of {}: {}",
                route.method(),
                route.path(),
                route.operation().uri(),
                reason);
    }

    List<ManagementOperation> operations() {
        return operations;
    }

    List<AdminRoute> all() {
        return List.copyOf(all);
    }

    /**
     * Returns the routes at a percent-encoded path, by method. A trailing slash is ignored, but an
     * empty parameter never selects another resource for deletion.
     */
    Map<String, Match<AdminRoute>> find(String path) {
        Map<String, Match<AdminRoute>> matches = find(plugIns, path);
        matches.putAll(find(builtIn, path));
        return matches;
    }

    private static Map<String, Match<AdminRoute>> find(
            Map<String, PathTrie<AdminRoute>> byMethod, String path) {
        var matches = new HashMap<String, Match<AdminRoute>>();
        if (!path.contains("//")) {
            byMethod.forEach(
                    (method, trie) -> {
                        boolean lacksParameter =
                                path.endsWith("/") && trie.find(path + "_").isPresent();
                        if (!(lacksParameter && method.equals("DELETE"))) {
                            trie.find(path).ifPresent(match -> matches.put(method, match));
                        }
                    });
        }
        return matches;
    }
}
