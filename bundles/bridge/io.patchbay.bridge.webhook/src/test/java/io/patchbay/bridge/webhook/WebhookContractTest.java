package io.patchbay.bridge.webhook;

import com.sun.net.httpserver.HttpExchange;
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
import java.util.concurrent.CompletableFuture;

class WebhookContractTest extends ConnectorContract {
    private static final int MAX_BODY_BYTES = 20_000;

    private HttpServer server;
    private volatile CompletableFuture<Integer> status = CompletableFuture.completedFuture(204);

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
                    int answer = body.length > MAX_BODY_BYTES ? 413 : status.join();
                    if (answer == 204) {
                        handler.accept(
                                new BridgeRecord(
                                        "", topic, null, headers, body, null, 0, Dict.EMPTY));
                    }
                    respond(exchange, answer);
                });
        return () -> server.removeContext("/" + topic);
    }

    @Override
    protected Optional<byte[]> rejectedPayload() {
        return Optional.of(new byte[MAX_BODY_BYTES + 1]);
    }

    @Override
    protected Optional<AutoCloseable> inject(Fault fault, String topic) {
        if (fault == Fault.TOPIC_REFUSED || fault == Fault.TOPIC_ABSENT) {
            server.createContext(
                    "/" + topic,
                    exchange -> respond(exchange, fault == Fault.TOPIC_REFUSED ? 403 : 404));
            return Optional.of(() -> server.removeContext("/" + topic));
        }
        status =
                fault == Fault.BROKER_ABSENT
                        ? CompletableFuture.completedFuture(503)
                        : new CompletableFuture<>();
        return Optional.of(() -> status.obtrudeValue(204));
    }

    private static void respond(HttpExchange exchange, int code) throws IOException {
        exchange.sendResponseHeaders(code, -1);
        exchange.close();
    }
}
