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
import io.patchbay.net.outbound.OutboundService;
import io.patchbay.testsupport.Timeouts;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

class WebhookConnectorTest {
    private static final String SECRET = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";

    private final List<ReceivedRequest> received = new CopyOnWriteArrayList<>();
    private final WebhookConnector connector = new WebhookConnector(OutboundService.standalone());
    private HttpServer server;
    private BrokerConnection link;
    private volatile String retryAfter = "";
    private volatile int status = 200;

    private record ReceivedRequest(String line, Map<String, List<String>> headers, String body) {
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
        String url = "http://127.0.0.1:" + server.getAddress().getPort() + "/hooks?code=abc";
        ConfigReader settings =
                ConfigReader.of(
                        Map.of(
                                "url",
                                url,
                                "secret",
                                SECRET,
                                "statuses",
                                Map.of("418", "invalid", "501", "unavailable", "407", "failed"),
                                "timeout",
                                "30s",
                                "headers",
                                Map.of("x-key", "k")));
        link = connector.open("shop", settings);
        assertThat(settings.unusedKeys()).isEmpty();
    }

    @AfterEach
    void stopServer() {
        link.close();
        server.stop(0);
    }

    private void handleRequest(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        received.add(
                new ReceivedRequest(
                        exchange.getRequestMethod() + " " + exchange.getRequestURI(),
                        Map.copyOf(exchange.getRequestHeaders()),
                        body));
        exchange.getResponseHeaders().add("retry-after", retryAfter);
        exchange.sendResponseHeaders(status, -1);
        exchange.close();
    }

    private Sink sink() throws Exception {
        return link.sink("test", ConfigReader.of(Map.of()));
    }

    private SendResult send(BridgeRecord record) throws Exception {
        return send(sink(), record);
    }

    private static SendResult send(Sink sink, BridgeRecord record) throws Exception {
        return sink.send(record).toCompletableFuture().get();
    }

    private static String kind(SendResult result) {
        return result instanceof SendResult.Failure failure ? failure.kind().name() : "ACCEPTED";
    }

    private static BridgeRecord record(String topic) {
        return record(topic, RecordHeader.of("x-bridge-path", "o"));
    }

    private static BridgeRecord record(String topic, RecordHeader... headers) {
        return new BridgeRecord(
                "q-1",
                topic,
                "7".getBytes(UTF_8),
                List.of(headers),
                "{\"paid\":true}".getBytes(UTF_8),
                "application/json",
                1700000000000L,
                Dict.EMPTY);
    }

    /** Repeated, because the close races with the subscription to the body. */
    @Test
    void acceptsResponseThatEndsWithTheConnection() throws Exception {
        try (var listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
                BrokerConnection plain =
                        connector.open(
                                "plain",
                                ConfigReader.of(
                                        Map.of(
                                                "url",
                                                "http://127.0.0.1:" + listener.getLocalPort())))) {
            Sink sink = plain.sink("test", ConfigReader.of(Map.of()));
            for (int i = 0; i < 200; i++) {
                var result = sink.send(record("orders")).toCompletableFuture();
                try (Socket client = listener.accept()) {
                    int next;
                    do {
                        next = client.getInputStream().read();
                    } while (next >= 0 && next != '}');
                    client.getOutputStream().write("HTTP/1.0 200 OK\r\n\r\n".getBytes(UTF_8));
                }
                assertThat(result.get()).isEqualTo(SendResult.ACCEPTED);
            }
        }
    }

    @Test
    void postsRecordWithSignature() throws Exception {
        long start = System.currentTimeMillis();

        assertThat(send(record("orders"))).isEqualTo(SendResult.ACCEPTED);

        ReceivedRequest request = received.getFirst();
        assertThat(request.line()).isEqualTo("POST /hooks/orders?code=abc");
        assertThat(request.body()).isEqualTo("{\"paid\":true}");
        assertThat(request.header("content-type")).isEqualTo("application/json");
        assertThat(request.header("webhook-id")).isEqualTo("q-1");
        assertThat(request.header("x-bridge-path")).isEqualTo("o");
        assertThat(request.header("x-event-published")).isEqualTo("1700000000000");
        String signedAt = request.header("webhook-timestamp");
        assertThat(Long.parseLong(signedAt))
                .isBetween(start / 1000, System.currentTimeMillis() / 1000);
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(Base64.getDecoder().decode(SECRET.substring(6)), "HmacSHA256"));
        byte[] signature = mac.doFinal(("q-1." + signedAt + "." + request.body()).getBytes(UTF_8));
        assertThat(request.header("webhook-signature"))
                .isEqualTo("v1," + Base64.getEncoder().encodeToString(signature));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"s3cret", "whsec_c2hvcnQ=", "whsec_not base64, although long enough!!!"})
    void rejectsMalformedSecretWithoutShowingIt(String secret) {
        var settings = ConfigReader.of(Map.of("url", "http://localhost", "secret", secret));

        assertThatThrownBy(() -> connector.open("shop", settings))
                .hasMessageContaining("/secret")
                .hasMessageNotContaining(secret);
    }

    @ParameterizedTest
    @CsvSource({"204, invalid", "4xx, invalid", "409, rejected"})
    void rejectsUnknownStatusOrKind(String key, String kind) {
        var settings =
                ConfigReader.of(Map.of("url", "http://localhost", "statuses", Map.of(key, kind)));

        assertThatThrownBy(() -> connector.open("shop", settings))
                .hasMessageContaining("/statuses/" + key);
    }

    @ParameterizedTest
    @CsvSource({
        "204, ACCEPTED",
        "308, FAILED",
        "400, INVALID",
        "401, UNAVAILABLE",
        "403, FAILED",
        "404, FAILED",
        "408, FAILED",
        "409, FAILED",
        "413, INVALID",
        "422, INVALID",
        "429, UNAVAILABLE",
        "500, FAILED",
        "502, UNAVAILABLE",
        "503, UNAVAILABLE",
        "504, UNAVAILABLE",
        // moved by the link
        "407, FAILED",
        "418, INVALID",
        "501, UNAVAILABLE"
    })
    void mapsHttpStatusToSendResult(int responseStatus, String expected) throws Exception {
        status = responseStatus;

        assertThat(kind(send(record("orders")))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"429|3600", "503|999999999999999999", "429|Wed, 21 Oct 2099 07:28:00 GMT"})
    void pausesWholeLinkForRetryAfter(int responseStatus, String header) throws Exception {
        status = responseStatus;
        retryAfter = header;
        send(record("orders"));

        var paused = (SendResult.Failure) send(record("of-another-mapping"));

        assertThat(paused.delay()).isBetween(Duration.ofMinutes(50), Duration.ofHours(1));
        assertThat(received).hasSize(1);
    }

    @Test
    void delaysOnlyTheRecordForRetryAfterOfAFailedStatus() throws Exception {
        status = 500;
        retryAfter = "3600";
        var failure = (SendResult.Failure) send(record("orders"));
        status = 204;

        assertThat(failure.delay()).isEqualTo(Duration.ofHours(1));
        assertThat(kind(send(record("of-another-mapping")))).isEqualTo("ACCEPTED");
    }

    @Test
    void rejectsEvaluatedMethodThatIsNoString() throws Exception {
        var record =
                new BridgeRecord("1", "t", null, List.of(), null, null, 0, Dict.of("method", 7L));

        assertThat(kind(send(record))).isEqualTo("INVALID");
    }

    @Test
    void sendsToExactUrlWithoutTopic() throws Exception {
        Sink sink = link.sink("test", ConfigReader.of(Map.of("method", "put")));

        send(sink, record(link.topicOf(Uri.of("com.shop.a?b=1/[c]"))));

        assertThat(received.getFirst().line()).isEqualTo("PUT /hooks?code=abc");
        assertThat(received.getFirst().header("x-event-topic"))
                .isEqualTo("com.shop.a%3Fb%3D1%2F%5Bc%5D");
    }

    @Test
    void mappingSetsContentTypeButNotTheLinksHeaders() throws Exception {
        send(
                record(
                        "orders",
                        RecordHeader.of("Content-Type", "application/cloudevents+json"),
                        RecordHeader.of("x_key", "forged"),
                        RecordHeader.of("webhook_signature", "forged")));

        ReceivedRequest request = received.getFirst();
        assertThat(request.header("content-type")).isEqualTo("application/cloudevents+json");
        assertThat(request.header("x-key")).isEqualTo("k");
        assertThat(request.headers().toString()).doesNotContain("forged");
    }

    @Test
    void sendsCredentialsOfUrlAsBasicAuth() throws Exception {
        link.close();
        String url = "http://joe:p%40ss@127.0.0.1:" + server.getAddress().getPort();
        link = connector.open("shop", ConfigReader.of(Map.of("url", url)));

        send(record("orders"));

        assertThat(received.getFirst().header("authorization")).isEqualTo("Basic am9lOnBAc3M=");
    }

    @Test
    void retriesWhenServerIsUnreachable() throws Exception {
        server.stop(0);

        assertThat(kind(send(record("orders")))).isEqualTo("UNAVAILABLE");
    }

    /** Simulates a server that loses power in the middle of a response. */
    @Test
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
        try (BrokerConnection connection = connector.open("shop", settings);
                Sink sink = connection.sink("test", ConfigReader.of(Map.of()))) {
            for (int i = 0; i < 3; i++) {
                assertThat(send(sink, record("orders")))
                        .hasFieldOrPropertyWithValue("effect", SendResult.Effect.TIMED_OUT);
            }
        }
    }

    @Test
    void abortsRequestsOfClosedSink() throws Exception {
        try (var listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            String url = "http://127.0.0.1:" + listener.getLocalPort();
            var settings = ConfigReader.of(Map.of("url", url, "timeout", "1h", "connections", 3));
            try (BrokerConnection connection = connector.open("shop", settings)) {
                assertThat(connection.maxConcurrentSends()).isEqualTo(3);
                Sink sink = connection.sink("test", ConfigReader.of(Map.of()));
                var result = sink.send(record("orders")).toCompletableFuture();
                try (Socket client = listener.accept()) {
                    client.setSoTimeout(Timeouts.WAIT_MILLIS);
                    assertThat(client.getInputStream().read()).isEqualTo('P');

                    sink.close();

                    client.getInputStream().readAllBytes();
                }
                assertThat(kind(result.get())).isNotEqualTo("ACCEPTED");
            }
        }
    }

    @Test
    void rejectsDotSegmentAndInjectedHeader() throws Exception {
        assertThat(kind(send(record("a/../b")))).isEqualTo("INVALID");
        assertThat(kind(send(record("a", RecordHeader.of("x", "1\r\ny: 2"))))).isEqualTo("INVALID");
        assertThat(received).isEmpty();
    }

    @Test
    void rejectsUrlWithoutScheme() {
        assertThatThrownBy(
                        () -> connector.open("shop", ConfigReader.of(Map.of("url", "example.com"))))
                .hasMessageContaining("/url is \"example.com\"");
    }

    @Test
    void rejectsNewTimeoutWithoutUnit() {
        var settings = ConfigReader.of(Map.of("url", "http://localhost", "timeout", 10));

        assertThatThrownBy(() -> connector.validateSettings(settings))
                .hasMessageContaining("/timeout is 10, expected a duration");
    }

    @Test
    void rejectsInboundMapping() {
        ConfigReader from = ConfigReader.of(Map.of());

        assertThatThrownBy(() -> connector.validateSource(from, from, 1, false))
                .hasMessageContaining("only sends");
    }
}
