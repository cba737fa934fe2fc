package io.patchbay.management.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.testkit.TestClient;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

class AdminRoutesTest {
    private final ReadyRoute ready = new ReadyRoute(() -> true);

    @Test
    void readyWhenAllChecksPass() {
        ready.bind(Optional::empty);

        assertThat(send(ready, "GET").status()).isEqualTo(204);
    }

    @Test
    void listsPendingConditionsWhenNotReady() {
        ready.bind(() -> Optional.of("the store"));
        ready.bind(() -> Optional.of("the store")); // two checks can wait for the same thing
        ready.bind(Optional::empty);
        ready.bind(() -> Optional.of("a \"quoted\" \\ line\n"));

        HttpResponse response = send(ready, "GET");

        assertThat(response.status()).isEqualTo(503);
        assertThat(response.headers()).containsEntry("content-type", List.of("application/json"));
        assertThat(text(response))
                .isEqualTo(
                        "{\"ready\":false,\"waitingFor\":"
                                + "[\"a \\\"quoted\\\" \\\\ line\\n\",\"the store\"]}");
    }

    @Test
    void hidesPendingConditionsFromOtherHosts() {
        ready.bind(() -> Optional.of("/secret/file"));
        var remote =
                new ConnectionInfo(
                        "http", "admin", new InetSocketAddress("203.0.113.9", 1), false, List.of());
        var request = new HttpRequest("GET", "/ready", Map.of(), Map.of(), new byte[0], remote);

        HttpResponse response = ready.handle(request).toCompletableFuture().join();

        assertThat(response.status()).isEqualTo(503);
        assertThat(text(response)).doesNotContain("secret");
    }

    @Test
    void becomesReadyWhenLastCheckPasses() {
        var waiting = new AtomicReference<>(Optional.of("realms"));
        ready.bind(waiting::get);
        assertThat(send(ready, "GET").status()).isEqualTo(503);

        waiting.set(Optional.empty());

        assertThat(send(ready, "GET").status()).isEqualTo(204);
    }

    @Test
    void isNotReadyUntilUnboundChecksPass() {
        var unboundPass = new AtomicReference<>(false);
        var route = new ReadyRoute(unboundPass::get);
        route.bind(Optional::empty);
        assertThat(send(route, "GET").status()).isEqualTo(503);

        unboundPass.set(true);
        assertThat(send(route, "GET").status()).isEqualTo(204);
    }

    @Test
    void ignoresUnboundCheck() {
        ReadyCheck check = () -> Optional.of("ever");
        ready.bind(check);

        ready.unbind(check);

        assertThat(send(ready, "GET").status()).isEqualTo(204);
    }

    @Test
    void reportsCheckThatThrows() {
        ready.bind(
                () -> {
                    throw new IllegalStateException("broken");
                });

        HttpResponse response = send(ready, "GET");

        assertThat(response.status()).isEqualTo(503);
        assertThat(text(response)).contains("AdminRoutesTest").contains("broken");
    }

    @ParameterizedTest
    @ValueSource(strings = {"POST", "PUT", "DELETE", "PATCH", "OPTIONS"})
    void rejectsMethodsOtherThanGetAndHead(String method) {
        assertThat(send(ready, method).status()).isEqualTo(405);
        assertThat(send(ready, method).headers()).containsEntry("allow", List.of("GET, HEAD"));
    }

    private static HttpResponse send(HttpRoute route, String method) {
        var request =
                new HttpRequest(
                        method, route.path(), Map.of(), Map.of(), new byte[0], TestClient.local());
        return route.handle(request).toCompletableFuture().join();
    }

    private static String text(HttpResponse response) {
        return new String(response.body(), StandardCharsets.UTF_8);
    }
}
