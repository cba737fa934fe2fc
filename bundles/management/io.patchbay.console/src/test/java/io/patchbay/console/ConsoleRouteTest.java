package io.patchbay.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.SettingsBinder;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.testkit.TestClient;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;

class ConsoleRouteTest {
    private static final URI LOCAL_URL = URI.create("ws://127.0.0.1:18080/ws");

    private final ConsoleRoute route =
            new ConsoleRoute(page -> ConsoleComponent.withHost(LOCAL_URL, page.host()));

    private HttpResponse get(String name, Map<String, List<String>> headers) {
        String path = "/console/" + name;
        var request =
                new HttpRequest("GET", path, Map.of(), headers, new byte[0], TestClient.local());
        return route.handle(request).toCompletableFuture().join();
    }

    @Test
    void policyAllowsOnlyOwnOriginAndWampEndpoint() {
        assertThat(get("", Map.of()).headers().get("content-security-policy"))
                .singleElement()
                .asString()
                .startsWith("default-src 'none';")
                .endsWith("connect-src 'self' ws://localhost:18080")
                .doesNotContain("unsafe");
    }

    @Test
    void hostHeaderCannotExtendThePolicy() {
        assertThat(ConsoleComponent.withHost(LOCAL_URL, "a;script-src *")).isEmpty();
        assertThat(ConsoleComponent.withHost(LOCAL_URL, "*")).isEmpty();
    }

    @Test
    void compressesAndRevalidatesFiles() throws IOException {
        HttpResponse plain = get("main.js", Map.of());
        HttpResponse gzipped = get("main.js", Map.of("accept-encoding", List.of("br, gzip")));
        List<String> etag = plain.headers().get("etag");

        assertThat(new GZIPInputStream(new ByteArrayInputStream(gzipped.body())).readAllBytes())
                .isEqualTo(plain.body());
        assertThat(get("main.js", Map.of("if-none-match", etag)).status()).isEqualTo(304);
        assertThat(get("console.css", Map.of("if-none-match", etag)).status()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing.js", "../web/main.js", "./main.js", "core//api.js", "core"})
    void servesOnlyCanonicalFileNames(String name) {
        assertThat(get(name, Map.of()).status()).isEqualTo(404);
    }

    @Test
    void rejectsWebSocketUrlWithAnotherScheme() {
        assertThatThrownBy(
                        () ->
                                SettingsBinder.bind(
                                        ConsoleSettings.class, Map.of("websocket.url", "http://a")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("websocket.url");
    }
}
