package io.patchbay.transport.websocket;

import io.netty.util.ResourceLeakDetector;
import io.patchbay.testkit.RecordingAcceptor;
import io.patchbay.testkit.StubSerializer;

import org.junit.jupiter.api.AfterEach;

import java.io.IOException;

/** Base class that starts a WebSocket endpoint for each test. */
abstract class WsTest {
    static {
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
    }

    final RecordingAcceptor router =
            new RecordingAcceptor(StubSerializer.JSON, StubSerializer.MSGPACK, StubSerializer.CBOR);
    private WebSocketTestServer server = new WebSocketTestServer(router);

    @AfterEach
    final void stop() {
        server.close();
    }

    final void configure(String... settings) {
        server.close();
        server = new WebSocketTestServer(router, settings);
    }

    final WebSocketTestServer server() {
        return server;
    }

    final WsClient connect(String serializer, String... headers) throws IOException {
        WsClient client = WsClient.connect(server.address());
        client.upgrade(serializer, headers);
        return client;
    }

    final double metric(String name) {
        return new MetricSnapshot(server.transport()).get(name);
    }
}
