package io.patchbay.identity.endpoints;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.http.HttpHandler;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.api.transport.ConnectionInfo;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

class LoginRouteTest {
    private static final ConnectionInfo CONNECTION =
            new ConnectionInfo(
                    "http", "test", new InetSocketAddress("127.0.0.1", 1), false, List.of());
    private final LoginRoute route =
            new LoginRoute(
                    "/auth",
                    Map.of(
                            "/oidc/:provider",
                            status(201),
                            "/oidc/login",
                            status(202),
                            "/.well-known/metadata",
                            status(203)));

    private static HttpHandler status(int status) {
        return request -> CompletableFuture.completedStage(HttpResponse.of(status));
    }

    private static int get(HttpRoute target, String path) {
        var request = new HttpRequest("GET", path, Map.of(), Map.of(), new byte[0], CONNECTION);
        return target.handle(request).toCompletableFuture().join().status();
    }

    @ParameterizedTest
    @CsvSource({
        "/auth/oidc/work, 201",
        "/auth/oidc/login, 202",
        "/auth/.well-known/metadata, 203",
        "/auth/oidc/work/x, 404",
        "/auth/other, 404"
    })
    void prefersExactPathToPattern(String path, int status) {
        assertThat(get(route, path)).isEqualTo(status);
    }

    @Test
    void mountsWellKnownPathBeforeBasePath() {
        List<HttpRoute> routes = route.withWellKnownRoutes();

        assertThat(routes)
                .map(HttpRoute::path)
                .containsExactly("/auth/*", "/.well-known/metadata/auth");
        assertThat(get(routes.getLast(), "/.well-known/metadata/auth")).isEqualTo(203);
    }
}
