package io.patchbay.transport.http.longpoll;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.patchbay.api.http.BodyWriter;
import io.patchbay.api.http.HttpExchange;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.TargetUri;
import io.patchbay.spi.transport.BatchWriter;
import io.patchbay.spi.transport.SharingConnection;
import io.patchbay.support.health.NodeHealth;
import io.patchbay.support.health.Problem;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.testkit.RecordingAcceptor;
import io.patchbay.testkit.RecordingConnectionHandler;
import io.patchbay.testkit.StubSerializer;
import io.patchbay.testkit.TestClient;
import io.patchbay.testsupport.HttpTransportClient;
import io.patchbay.testsupport.RawHttpConnection;
import io.patchbay.testsupport.RawHttpConnection.Response;
import io.patchbay.testsupport.StubSharedMessage;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;

/** Tests the open, receive, send and close requests with a plain HTTP client. */
class LongPollDeliveryStrategyTest {
    private static final byte[] EMPTY = {};
    private static final String BASE = LongPollClient.PATH;
    private static final String TICKET = "bondy_ticket_com.shop=t1";
    private static final String CSRF = "bondy_csrf_com.shop=c1";

    private final RecordingAcceptor router =
            new RecordingAcceptor(StubSerializer.JSON, StubSerializer.MSGPACK);
    private LongPollTestServer server = new LongPollTestServer(router);

    @AfterEach
    void stop() {
        server.close();
    }

    private void restart(String... settings) {
        server.close();
        server = new LongPollTestServer(router, settings);
    }

    private LongPollClient connect(String protocol) throws IOException {
        return new LongPollClient(server.address(), protocol);
    }

    private Response exchange(String method, String path, String body, String... headers)
            throws IOException {
        try (var http = new RawHttpConnection(server.address())) {
            return http.exchange(method, path, body.getBytes(US_ASCII), headers);
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(US_ASCII);
    }

    @Test
    void openReturnsProtocolAndTransportId() throws Exception {
        String body = "{\"protocols\":[\"soap\",\"wamp.2.msgpack.batched\",\"wamp.2.json\"]}";

        Response response = exchange("POST", BASE + "/open?x=4711", body);

        assertThat(response.status()).isEqualTo(200);
        assertThat(response.headers()).containsEntry("content-type", "application/json");
        assertThat(response.text())
                .matches(
                        "\\{(\"protocol\":\"wamp.2.msgpack.batched\"|\"transport\":\"[\\w-]{22}\"|,){3}}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"protocols\":[\"wamp.2.soap\"]} | no_supported_protocol",
                "{\"protocols\":[]} | no_supported_protocol",
                "{\"protocols\":\"wamp.2.json\"} | invalid_json",
                "{\"protocols\":[1]} | invalid_json",
                "{} | invalid_json",
                "[] | invalid_json",
                "{ | invalid_json"
            })
    void openRejectsInvalidBody(String body, String error) throws Exception {
        Response response = exchange("POST", BASE + "/open", body);

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.text()).contains("\"error\":\"" + error + "\"");
        assertThat(router.queuedHandlers()).isZero();
    }

    @Test
    void pollWaitsForMessage() throws Exception {
        try (LongPollClient client = connect("wamp.2.json")) {
            client.startPoll();
            router.nextHandler().send(bytes("[1]"));

            assertThat(client.receive()).asString().isEqualTo("[1]");
        }
    }

    @Test
    void pollReturns204OnTimeout() throws Exception {
        restart("poll.timeout", "100ms");
        try (LongPollClient client = connect("wamp.2.json")) {
            assertThat(client.poll().status()).isEqualTo(204);

            router.nextHandler().send(bytes("[1]"));
            assertThat(client.receive()).asString().isEqualTo("[1]");
        }
    }

    @Test
    void batchContainsAllPendingMessages() throws Exception {
        try (LongPollClient client = connect("wamp.2.json.batched")) {
            RecordingConnectionHandler peer = router.nextHandler();
            peer.send(bytes("[1]"));
            peer.send(bytes("[2]"));
            peer.onLoop(connection -> true);

            assertThat(client.receive()).asString().isEqualTo("[1]\u001e[2]\u001e");
            client.send(bytes("[3]\u001e[4]\u001e"));
            assertThat(peer.nextMessage()).asString().isEqualTo("[3]");
            assertThat(peer.nextMessage()).asString().isEqualTo("[4]");
            assertThat(client.nextStatus()).isEqualTo(204);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "[1]", "[1]\u001e[2]"})
    void closesSessionOnMalformedBatch(String body) throws Exception {
        try (LongPollClient client = connect("wamp.2.json.batched")) {
            client.send(bytes(body));

            assertThat(router.nextHandler().nextViolation()).contains("batch");
            assertThat(client.nextStatus()).isEqualTo(400);
            client.awaitClosed();
        }
    }

    @Test
    void newPollReplacesPendingPoll() throws Exception {
        restart("poll.timeout", "1m");
        try (LongPollClient client = connect("wamp.2.json")) {
            var firstPoll =
                    CompletableFuture.supplyAsync(
                            () -> status(client.path()), Thread::startVirtualThread);
            var secondPoll =
                    CompletableFuture.supplyAsync(
                            () -> status(client.path()), Thread::startVirtualThread);
            assertThat(CompletableFuture.anyOf(firstPoll, secondPoll).join()).isEqualTo(204);

            router.nextHandler().send(bytes("[1]"));

            assertThat(firstPoll.join() + secondPoll.join()).isEqualTo(204 + 200);
        }
    }

    private int status(String path) {
        try {
            return exchange("POST", path + "/receive", "").status();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void resumesFromLastEventId() throws Exception {
        LongPollClient client = connect("wamp.2.json");
        RecordingConnectionHandler peer = router.nextHandler();
        peer.send(bytes("[1]"));
        assertThat(client.poll().headers()).containsEntry("last-event-id", "1");
        peer.send(bytes("[2]"));
        client.poll();
        client.disconnect();

        String receive = client.path() + "/receive";
        assertThat(exchange("POST", receive, "", "Last-Event-ID: 1").text()).isEqualTo("[2]");
        assertThat(exchange("POST", receive, "", "Last-Event-ID: 0").status()).isEqualTo(410);
        peer.awaitClosed();
    }

    @Test
    void chargesAResponseUntilTheNextPoll() throws Exception {
        Uri realm = Uri.of("com.example.unacknowledged");
        MemoryBudget budget = NodeMemory.SHARED.realm(realm);
        try (LongPollClient client = connect("wamp.2.json")) {
            RecordingConnectionHandler peer = router.nextHandler();
            peer.onLoop(
                    connection -> {
                        connection.chargeTo(realm, 1);
                        return true;
                    });
            peer.send(new byte[1_000_000]);

            client.poll();
            await().until(() -> budget.used() > 1_000_000 && budget.used() < 1_500_000);

            client.startPoll();
            await().until(() -> budget.used() < 500_000);
        }
    }

    @ParameterizedTest
    @CsvSource({"wamp.2.json, 0, 0", "wamp.2.json.batched, 0, 1", "wamp.2.msgpack.batched, 4, 0"})
    void streamsASharedMessageOnItsOwn(String protocol, int prefix, int suffix) throws Exception {
        var message = new StubSharedMessage(bytes("0123456789".repeat(30_000)));
        var batch = new BatchWriter(prefix == 0);
        batch.add(message.bytes(), message.bytes().length, EMPTY, 0, 0);
        byte[] expected = Arrays.copyOf(batch.bytes(), prefix + message.bytes().length + suffix);
        try (LongPollClient client = connect(protocol)) {
            RecordingConnectionHandler peer = router.nextHandler();
            peer.send(bytes("[1]"));
            peer.onLoop(
                    connection -> {
                        ((SharingConnection) connection).send(message);
                        return true;
                    });
            peer.send(bytes("[3]"));

            assertThat(client.receive()).hasSize(prefix + 3 + suffix);
            Response shared = client.poll();
            assertThat(shared.body()).isEqualTo(expected);
            assertThat(shared.headers()).containsEntry("last-event-id", "2");
            assertThat(message.releases()).isZero();
            assertThat(client.poll().text()).contains("[3]");
            assertThat(message.releases()).isOne();
        }
    }

    @Test
    void redeliversMessagesAfterAbortedResponse() throws Exception {
        try (LongPollClient client = connect("wamp.2.json")) {
            router.nextHandler().send(bytes("[1]"));
            var exchange = new AbortableExchange();
            var request =
                    new HttpRequest(
                            "POST",
                            new TargetUri("http", "localhost", 80, client.path(), ""),
                            client.path() + "/receive",
                            Map.of(),
                            Map.of(),
                            EMPTY,
                            TestClient.local(),
                            exchange);
            HttpResponse response = server.route().handle(request).toCompletableFuture().join();
            assertThat(response.body()).asString().isEqualTo("[1]");

            exchange.abortCallback.join().run();

            assertThat(client.receive()).asString().isEqualTo("[1]");
        }
    }

    /** An exchange that simulates a client disconnect during the response. */
    private static final class AbortableExchange implements HttpExchange {
        private final CompletableFuture<Runnable> abortCallback = new CompletableFuture<>();

        @Override
        public Flow.Publisher<ByteBuffer> body() {
            return new BodyWriter(0);
        }

        @Override
        public void onAbort(Runnable task) {
            abortCallback.complete(task);
        }

        @Override
        public boolean reserveMemory(long bytes) {
            return true;
        }
    }

    @Test
    void closesSessionWhenClientStopsPolling() throws Exception {
        restart("poll.timeout", "50ms", "reconnect.timeout", "50ms");
        LongPollClient client = connect("wamp.2.json");
        assertThat(client.poll().status()).isIn(204, 404);

        router.nextHandler().awaitClosed();
        assertThat(client.poll().status()).isEqualTo(404);
        client.disconnect();
    }

    @Test
    void closeEndsTheSession() throws Exception {
        LongPollClient client = connect("wamp.2.json");
        client.close();

        router.nextHandler().awaitClosed();
        assertThat(exchange("POST", client.path() + "/receive", "").status()).isEqualTo(404);
        assertThat(exchange("POST", client.path() + "/send", "[1]").status()).isEqualTo(404);
        assertThat(exchange("POST", client.path() + "/close", "").status()).isEqualTo(204);
    }

    @Test
    void enforcesConnectionLimit() throws Exception {
        restart("connections.max", "1");
        LongPollClient client = connect("wamp.2.json");
        try (var http = new RawHttpConnection(server.address())) {
            assertThat(HttpTransportClient.open(http, BASE, "wamp.2.json").status()).isEqualTo(503);

            client.close();
            assertThat(HttpTransportClient.open(http, BASE, "wamp.2.json").status()).isEqualTo(200);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "GET, /open, 405", "GET, /x/receive, 405", "PUT, /x/send, 405",
        "POST, /x/receive, 404", "POST, /x/send, 404", "POST, /x/open, 404",
        "POST, /receive, 404", "POST, /, 404", "POST, /x/y/receive, 404"
    })
    void rejectsUnknownPathsAndMethods(String method, String path, int status) throws Exception {
        assertThat(exchange(method, BASE + path, "").status()).isEqualTo(status);
    }

    @Test
    @Tag("slow")
    void rejectsOversizedMessageBeforeDelivery() throws Exception {
        restart("message.limit", "1000B");
        try (LongPollClient client = connect("wamp.2.json")) {
            client.send(new byte[1001]);

            assertThat(client.nextStatus()).isEqualTo(413);
            assertThat(router.nextHandler().queuedMessages()).isZero();
        }
    }

    @Test
    void rejectsDisallowedOrigin() throws Exception {
        String body = "{\"protocols\":[\"wamp.2.json\"]}";

        Response forbidden = exchange("POST", BASE + "/open", body, "Origin: https://evil.example");
        Response allowed = exchange("POST", BASE + "/open", body, "Origin: http://localhost:8000");

        assertThat(forbidden.status()).isEqualTo(403);
        assertThat(forbidden.headers()).doesNotContainKey("access-control-allow-origin");
        assertThat(allowed.headers())
                .containsEntry("access-control-allow-origin", "http://localhost:8000")
                .containsEntry("access-control-allow-credentials", "true");
    }

    @Test
    void respondsToCorsPreflight() throws Exception {
        Response response = exchange("OPTIONS", BASE + "/x/send", "", "Origin: http://localhost");

        assertThat(response.status()).isEqualTo(204);
        assertThat(response.headers())
                .containsEntry("access-control-allow-methods", "POST")
                .hasEntrySatisfying(
                        "access-control-allow-headers",
                        names -> assertThat(names).contains("content-type", "x-csrf-token"));
    }

    @Test
    void requiresCsrfTokenForTicketCookie() throws Exception {
        String cookies = "Cookie: " + TICKET + "; " + CSRF + "; bondy_ticket_other=t2";
        try (var http = new RawHttpConnection(server.address())) {
            Response missingToken = HttpTransportClient.open(http, BASE, "wamp.2.json", cookies);
            Response wrongToken =
                    HttpTransportClient.open(
                            http, BASE, "wamp.2.json", cookies, "X-CSRF-Token: c2");
            assertThat(missingToken.status()).isEqualTo(403);
            assertThat(wrongToken.text()).isEqualTo("{\"error\":\"csrf_validation_failed\"}");
            assertThat(router.queuedHandlers()).isZero();

            Response validToken =
                    HttpTransportClient.open(
                            http, BASE, "wamp.2.json", cookies, "X-CSRF-Token: c1");
            RecordingConnectionHandler peer = router.nextHandler();
            assertThat(peer.connection().info().cookies())
                    .containsOnly(Map.entry("bondy_ticket_com.shop", "t1"));

            String id = validToken.text().replaceAll(".*\"transport\":\"([^\"]+)\".*", "$1");
            String send = BASE + "/" + id + "/send";
            byte[] message = bytes("[1]");
            assertThat(http.exchange("POST", send, message).status()).isEqualTo(401);
            assertThat(http.exchange("POST", send, message, cookies).status()).isEqualTo(403);
            assertThat(http.exchange("POST", send, message, cookies, "X-CSRF-Token: c1").status())
                    .isEqualTo(204);
            assertThat(peer.nextMessage()).asString().isEqualTo("[1]");
        }
    }

    @Test
    void limitsInboundQueueWhileReadingIsPaused() throws Exception {
        restart("message.limit", "500000B");
        router.onMessage((peer, message) -> peer.connection().setReading(false));
        LongPollClient client = connect("wamp.2.json");
        RecordingConnectionHandler peer = router.nextHandler();
        client.send(bytes("[1]"));
        assertThat(client.nextStatus()).isEqualTo(204);

        var senders = new ArrayList<RawHttpConnection>();
        for (int i = 0; i < 4; i++) {
            var http = new RawHttpConnection(server.address());
            senders.add(http);
            http.send("POST", client.path() + "/send", new byte[500_000]);
        }

        assertThat(peer.nextViolation()).contains("inbound queue limit exceeded");
        peer.awaitClosed();
        for (RawHttpConnection http : senders) {
            assertThat(http.receive().status()).isIn(400, 404);
            http.close();
        }
        client.disconnect();
    }

    @Test
    void keepsConfigurationAfterInvalidUpdate() throws Exception {
        server.configure("path", "nowhere");
        server.configure("poll.timeout", "0");

        assertThat(NodeHealth.problems())
                .extracting(Problem::kind)
                .doesNotContain(ProblemKind.CONFIG_INVALID);
        connect("wamp.2.json").close();
    }

    @Test
    void chargesAQueuedSendAfterItsRequestHasTimedOut() throws Exception {
        server.close();
        server = new LongPollTestServer(Map.of("response.timeout", "2s"), router);
        Uri realm = Uri.of("com.example.abandoned");
        MemoryBudget budget = NodeMemory.SHARED.realm(realm).input();
        try (LongPollClient client = connect("wamp.2.json")) {
            RecordingConnectionHandler peer = router.nextHandler();
            peer.onLoop(
                    connection -> {
                        connection.chargeTo(realm, 1);
                        connection.markAuthenticated();
                        connection.setReading(false);
                        return true;
                    });

            assertThat(exchange("POST", client.path() + "/send", "x".repeat(500_000)).status())
                    .isGreaterThan(500);
            await().until(() -> budget.used() > 500_000 && budget.used() < 600_000);

            peer.onLoop(
                    connection -> {
                        connection.setReading(true);
                        return true;
                    });
            assertThat(peer.nextMessage()).hasSize(500_000);
            await().until(() -> budget.used() < 100_000);
        }
    }
}
