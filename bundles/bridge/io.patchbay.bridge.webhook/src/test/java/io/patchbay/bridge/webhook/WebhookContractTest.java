package io.patchbay.bridge.webhook;

import com.sun.net.httpserver.HttpServer;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.RecordHandler;
import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.net.outbound.OutboundService;
import io.patchbay.testkit.ConnectorContract;
import io.patchbay.wamp.Dict;

import org.junit.jupiter.api.BeforeEach;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

class WebhookContractTest extends ConnectorContract {
    private HttpServer server;

    @BeforeEach
    void startServer() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.start();
        closeAfterTest(() -> server.stop(0));
    }

    @Override
    protected BridgeConnector connector() {
        return new WebhookConnector(OutboundService.standalone());
    }

    @Override
    protected Map<String, Object> settings() {
        return Map.of("url", "http://127.0.0.1:" + server.getAddress().getPort());
    }

    @Override
    protected Map<String, Object> invalidSettings() {
        return Map.of("url", "ftp://example.com");
    }

    @Override
    protected Map<String, Object> unavailableSettings() {
        server.stop(0);
        return settings();
    }

    @Override
    protected Optional<Map<String, Object>> settingsForPort(int port) {
        return Optional.of(Map.of("url", "http://127.0.0.1:" + port));
    }

    @Override
    protected AutoCloseable consume(String topic, RecordHandler handler) {
        server.createContext(
                "/" + topic,
                exchange -> {
                    var headers = new ArrayList<RecordHeader>();
                    for (var header : exchange.getRequestHeaders().entrySet()) {
                        headers.add(
                                RecordHeader.of(
                                        header.getKey().toLowerCase(Locale.ROOT),
                                        header.getValue().getFirst()));
                    }
                    byte[] body = exchange.getRequestBody().readAllBytes();
                    handler.accept(
                            new BridgeRecord("", topic, null, headers, body, null, 0, Dict.EMPTY));
                    exchange.sendResponseHeaders(204, -1);
                    exchange.close();
                });
        return () -> server.removeContext("/" + topic);
    }
}
