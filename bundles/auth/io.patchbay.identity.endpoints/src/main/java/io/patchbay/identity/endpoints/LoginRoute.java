package io.patchbay.identity.endpoints;

import io.patchbay.api.http.HttpHandler;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.api.http.LoginEndpoints;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * An HTTP route that dispatches to the login endpoints under a base path.
 *
 * @param endpoints handlers by relative path; a segment starting with a colon matches any segment
 */
record LoginRoute(String basePath, Map<String, HttpHandler> endpoints) implements HttpRoute {
    @Override
    public String path() {
        return basePath + "/*";
    }

    @Override
    public CompletionStage<HttpResponse> handle(HttpRequest request) {
        return endpoint(request.path().substring(basePath.length()))
                .map(endpoint -> endpoint.handle(request))
                .orElseGet(() -> CompletableFuture.completedStage(HttpResponse.of(404)));
    }

    /** Returns this route and those of the well-known paths, which lie outside the base path. */
    List<HttpRoute> withWellKnownRoutes() {
        var routes = new ArrayList<HttpRoute>(List.of(this));
        endpoints.forEach(
                (path, handler) -> {
                    if (path.startsWith(LoginEndpoints.WELL_KNOWN)) {
                        routes.add(new ExactRoute(path + basePath, handler));
                    }
                });
        return routes;
    }

    private record ExactRoute(String path, HttpHandler handler) implements HttpRoute {
        @Override
        public CompletionStage<HttpResponse> handle(HttpRequest request) {
            return handler.handle(request);
        }
    }

    private Optional<HttpHandler> endpoint(String path) {
        HttpHandler exact = endpoints.get(path);
        return exact != null
                ? Optional.of(exact)
                : endpoints.entrySet().stream()
                        .filter(entry -> matches(path, entry.getKey()))
                        .map(Map.Entry::getValue)
                        .findFirst();
    }

    private static boolean matches(String path, String pattern) {
        String[] segments = path.split("/", -1);
        String[] expected = pattern.split("/", -1);
        if (segments.length != expected.length) {
            return false;
        }
        for (int i = 0; i < segments.length; i++) {
            if (!expected[i].startsWith(":") && !expected[i].equals(segments[i])) {
                return false;
            }
        }
        return true;
    }
}
