package io.patchbay.bridge.webhook;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.Sink;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;

class WebhookConnectorTest {
    private final List<ReceivedRequest> received = new CopyOnWriteArrayList<>();
    private HttpServer server;
    private volatile int status = 200;

    private record ReceivedRequest(String path, Map<String, List<String>> headers, String body) {
        String header(String name) {
            return headers.entrySet().stream()
                    .filter(header -> header.getKey().equalsIgnoreCase(name))
                    .map(header -> header.getValue().getFirst())
                    .findFirst()
                    .orElse("");
        }
    }

    @BeforeEach
    void startServer() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::handleRequest);
        server.start();
    }

    @AfterEach
    void stopServer() {
        server.stop(0);
    }

    private void handleRequest(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        received.add(
                new ReceivedRequest(
                        exchange.getRequestURI().getPath(),
                        Map.copyOf(exchange.getRequestHeaders()),
                        body));
        exchange.sendResponseHeaders(status, -1);
        exchange.close();
    }

    private SendResult send(BridgeRecord record) throws Exception {
        String url = "http://127.0.0.1:" + server.getAddress().getPort() + "/hooks";
        ConfigReader settings =
                ConfigReader.of(Map.of("url", url, "secret", "s3cret", "timeout", "30s"));
        try (BrokerConnection connection = new WebhookConnector().open("shop", settings);
                Sink sink = connection.sink("test", ConfigReader.of(Map.of()))) {
            assertThat(settings.unusedKeys()).isEmpty();
            return sink.send(record).toCompletableFuture().get();
        }
    }

    private static BridgeRecord record(String topic) {
        return new BridgeRecord(
                "q-1",
                topic,
                "7".getBytes(UTF_8),
                List.of(RecordHeader.of("x-bridge-path", "o")),
                "{\"paid\":true}".getBytes(UTF_8),
                "application/json",
                1700000000000L,
                Dict.EMPTY);
    }

    @Test
    void postsRecordWithSignature() throws Exception {
        assertThat(send(record("orders"))).isEqualTo(SendResult.ACCEPTED);

        ReceivedRequest request = received.getFirst();
        assertThat(request.path()).isEqualTo("/hooks/orders");
        assertThat(request.body()).isEqualTo("{\"paid\":true}");
        assertThat(request.header("content-type")).isEqualTo("application/json");
        assertThat(request.header("x-event-id")).isEqualTo("q-1");
        assertThat(request.header("x-bridge-path")).isEqualTo("o");
        // printf '1700000000000.{"paid":true}' | openssl dgst -sha256 -hmac s3cret
        assertThat(request.header("x-signature"))
                .isEqualTo(
                        "sha256=5815cfe158696f05c67a7a070ef3662bf2b70a06d48837a793cac162710b8bc7");
    }

    @ParameterizedTest
    @CsvSource({
        "204, Accepted",
        "302, Rejected",
        "400, Rejected",
        "404, Rejected",
        "408, Retry",
        "429, Retry",
        "503, Retry"
    })
    void mapsHttpStatusToSendResult(int responseStatus, String expected) throws Exception {
        status = responseStatus;

        assertThat(send(record("orders")).getClass().getSimpleName()).isEqualTo(expected);
    }

    @Test
    void encodesTopicAsSinglePathSegment() throws Exception {
        try (BrokerConnection connection =
                new WebhookConnector()
                        .open("shop", ConfigReader.of(Map.of("url", "http://localhost")))) {
            assertThat(send(record(connection.topicOf(Uri.of("com.shop.a?b=1/[c]")))))
                    .isEqualTo(SendResult.ACCEPTED);
        }

        assertThat(received.getFirst().path()).isEqualTo("/hooks/com.shop.a?b=1/[c]");
    }

    @Test
    void failsWhenServerIsUnreachable() {
        server.stop(0);

        assertThatThrownBy(() -> send(record("orders")))
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(IOException.class);
    }

    /** Simulates a server that loses power in the middle of a response. */
    @Test
    @Timeout(30)
    void timesOutWhenServerStallsAfterHeaders() throws Exception {
        server.removeContext("/");
        server.createContext(
                "/",
                exchange -> {
                    exchange.sendResponseHeaders(200, 10);
                    exchange.getResponseBody().write('{');
                    exchange.getResponseBody().flush();
                });
        String url = "http://127.0.0.1:" + server.getAddress().getPort();
        ConfigReader settings =
                ConfigReader.of(Map.of("url", url, "timeout", "100ms", "connections", 1));
        try (BrokerConnection connection = new WebhookConnector().open("shop", settings);
                Sink sink = connection.sink("test", ConfigReader.of(Map.of()))) {
            for (int i = 0; i < 3; i++) {
                assertThat(sink.send(record("orders")).toCompletableFuture().get())
                        .isInstanceOf(SendResult.Retry.class);
            }
        }
    }

    @Test
    void rejectsTopicThatFormsInvalidUrl() throws Exception {
        assertThat(send(record("no address"))).isInstanceOf(SendResult.Rejected.class);
    }

    @Test
    void rejectsUrlWithoutScheme() {
        assertThatThrownBy(
                        () ->
                                new WebhookConnector()
                                        .open(
                                                "shop",
                                                ConfigReader.of(Map.of("url", "example.com"))))
                .hasMessageContaining("/url is \"example.com\"");
    }

    @Test
    void rejectsNewTimeoutWithoutUnit() {
        var settings = ConfigReader.of(Map.of("url", "http://localhost", "timeout", 10));

        assertThatThrownBy(() -> new WebhookConnector().validateSettings(settings))
                .hasMessageContaining("/timeout is 10, expected a duration");
    }

    @Test
    void rejectsInboundMapping() {
        ConfigReader from = ConfigReader.of(Map.of());

        assertThatThrownBy(() -> new WebhookConnector().validateSourceOptions(from))
                .hasMessageContaining("only sends");
    }
}
