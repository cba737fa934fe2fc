package io.patchbay.transport.http.sse;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.patchbay.api.transport.CloseReason;
import io.patchbay.spi.transport.SharingConnection;
import io.patchbay.testkit.RecordingAcceptor;
import io.patchbay.testkit.RecordingConnectionHandler;
import io.patchbay.testkit.StubSerializer;
import io.patchbay.testsupport.HttpTransportClient;
import io.patchbay.testsupport.RawHttpConnection;
import io.patchbay.testsupport.RawHttpConnection.Response;
import io.patchbay.testsupport.StubSharedMessage;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;

/** Tests the wire format and resumption of the event stream. */
class EventStreamTest {
    private final RecordingAcceptor router =
            new RecordingAcceptor(StubSerializer.JSON, StubSerializer.MSGPACK);
    private SseTestServer server = new SseTestServer(router);

    @AfterEach
    void stop() {
        server.close();
    }

    private void restart(String... settings) {
        server.close();
        server = new SseTestServer(router, settings);
    }

    private SseClient connect() throws IOException {
        return new SseClient(server.address(), "wamp.2.json.sse");
    }

    private static byte[] bytes(String text) {
        return text.getBytes(US_ASCII);
    }

    /** Reads the next event, skipping comments. */
    private static String nextEvent(SseClient client) throws IOException {
        String block = client.readBlock();
        while (!block.startsWith("event: ")) {
            block = client.readBlock();
        }
        return block;
    }

    @Test
    void sendsMessagesAsNumberedEvents() throws Exception {
        try (SseClient client = connect()) {
            RecordingConnectionHandler peer = router.nextHandler();
            peer.send(bytes("[1]"));
            Response head = client.openStream();
            peer.send(bytes("[2,\r\n \"x\"]"));

            assertThat(head.status()).isEqualTo(200);
            assertThat(head.headers())
                    .containsEntry("content-type", "text/event-stream")
                    .containsEntry("cache-control", "no-cache, no-transform")
                    .containsEntry("x-accel-buffering", "no");
            assertThat(nextEvent(client)).isEqualTo("event: wamp\nid: 1\ndata: [1]");
            assertThat(nextEvent(client)).isEqualTo("event: wamp\nid: 2\ndata: [2,   \"x\"]");
        }
    }

    @Test
    void sendsASharedMessageOnceThereIsMemory() throws Exception {
        var message = new StubSharedMessage(bytes("12345678\n".repeat(30_000)));
        message.setMayCopy(false);
        try (SseClient client = connect()) {
            RecordingConnectionHandler peer = router.nextHandler();
            peer.send(bytes("[1]"));
            peer.onLoop(
                    connection -> {
                        ((SharingConnection) connection).send(message);
                        return true;
                    });
            peer.send(bytes("[3]"));
            client.openStream();
            assertThat(nextEvent(client)).endsWith("[1]");

            message.setMayCopy(true);

            assertThat(nextEvent(client))
                    .isEqualTo("event: wamp\nid: 2\ndata: " + "12345678 ".repeat(30_000));
            assertThat(nextEvent(client)).isEqualTo("event: wamp\nid: 3\ndata: [3]");
            assertThat(message.releases()).isOne();
        }
    }

    @Test
    void padsStreamForBufferingProxies() throws Exception {
        try (SseClient client = connect()) {
            client.openStream();

            assertThat(client.readBlock()).hasSizeGreaterThan(2048).startsWith("retry: 1000\n:");
        }
    }

    @Test
    void sendsHeartbeatCommentsWhileIdle() throws Exception {
        restart("heartbeat.interval", "20ms");
        try (SseClient client = connect()) {
            client.openStream();
            client.readBlock();

            assertThat(client.readBlock()).isEqualTo(":");
            assertThat(client.readBlock()).isEqualTo(":");
        }
    }

    @Test
    void replaysMissedEventsAfterReconnect() throws Exception {
        SseClient client = connect();
        RecordingConnectionHandler peer = router.nextHandler();
        client.openStream();
        for (int i = 1; i <= 3; i++) {
            peer.send(bytes("[" + i + "]"));
            nextEvent(client);
        }
        client.disconnect();
        peer.send(bytes("[4]"));

        try (SseClient reconnected = client.reconnect()) {
            reconnected.openStream("Last-Event-ID: 2");
            assertThat(nextEvent(reconnected)).isEqualTo("event: wamp\nid: 3\ndata: [3]");
            assertThat(nextEvent(reconnected)).isEqualTo("event: wamp\nid: 4\ndata: [4]");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "7", "-1", "first", "99999999999999999999"})
    void closesSessionWhenLastEventIdIsUnavailable(String lastEvent) throws Exception {
        restart("replay.limit", "0");
        SseClient client = connect();
        RecordingConnectionHandler peer = router.nextHandler();
        client.openStream();
        peer.send(bytes("[1]"));
        nextEvent(client);

        try (SseClient reconnected = client.reconnect()) {
            assertThat(reconnected.openStream("Last-Event-ID: " + lastEvent).status())
                    .isEqualTo(410);
            peer.awaitClosed();
        }
        client.disconnect();
    }

    @Test
    void sendsEventWhenSessionEnds() throws Exception {
        try (SseClient client = connect()) {
            client.openStream();
            RecordingConnectionHandler peer = router.nextHandler();
            peer.onLoop(
                    connection -> {
                        connection.send(bytes("[6]"), 3, new byte[0], 0, 0);
                        connection.close(CloseReason.NORMAL);
                        return true;
                    });

            assertThat(nextEvent(client)).endsWith("data: [6]");
            assertThat(nextEvent(client))
                    .isEqualTo("event: transport_error\ndata: session_terminated");
        }
    }

    @Test
    void secondStreamReplacesFirst() throws Exception {
        try (SseClient client = connect()) {
            client.openStream();
            client.readBlock();
            try (SseClient other = client.reconnect()) {
                other.openStream();

                assertThat(nextEvent(client)).isEqualTo("event: transport_error\ndata: replaced");
                router.nextHandler().send(bytes("[1]"));
                assertThat(nextEvent(other)).endsWith("data: [1]");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"wamp.2.msgpack", "wamp.2.msgpack.sse", "wamp.2.json.batched.sse"})
    void rejectsBinaryAndBatchedSubprotocols(String protocol) throws Exception {
        try (var http = new RawHttpConnection(server.address())) {
            Response response = HttpTransportClient.open(http, SseClient.PATH, protocol);

            assertThat(response.status()).isEqualTo(400);
            assertThat(response.text())
                    .contains("no_supported_protocol", "\"supported\":[\"wamp.2.json.sse\"]");
        }
    }
}
