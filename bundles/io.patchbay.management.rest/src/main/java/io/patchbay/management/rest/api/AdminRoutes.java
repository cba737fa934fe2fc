package io.patchbay.management.rest.api;

import io.patchbay.api.management.ManagementOperation;
import io.patchbay.support.http.PathPattern;
import io.patchbay.support.http.PathTrie;
import io.patchbay.support.http.PathTrie.Match;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The routes that a set of management operations declares. Immutable. */
final class AdminRoutes {
    private static final Logger LOG = LoggerFactory.getLogger(AdminRoutes.class);

    private final List<ManagementOperation> operations;
    private final List<AdminRoute> all = new ArrayList<>();
    private final Map<String, PathTrie<AdminRoute>> byMethod = new HashMap<>();

    AdminRoutes(List<ManagementOperation> operations) {
        this.operations = operations;
        for (ManagementOperation operation : operations) {
            operation.routes().forEach(route -> add(AdminRoute.of(operation, route)));
        }
    }

    private void add(AdminRoute route) {
        PathPattern pattern =
                PathPattern.parse(route.path().replace('{', ':').replace("}", "")).getFirst();
        PathTrie<AdminRoute> trie =
                byMethod.computeIfAbsent(route.method(), method -> new PathTrie<>());
        if (trie.add(pattern, route).isEmpty()) {
            all.add(route);
        } else {
            LOG.warn(
                    "Ignoring admin API route {} {} of {}: another operation has the same route",
                    route.method(),
                    route.path(),
                    route.operation().uri());
        }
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
