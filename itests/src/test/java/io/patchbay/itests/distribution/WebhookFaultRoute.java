package io.patchbay.itests.distribution;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.patchbay.itests.brokers.TcpProxy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;

/** A web server that fails the affected requests of a {@link FaultCell}. */
final class WebhookFaultRoute extends FaultRoute {
    private final HttpServer server;
    private final TcpProxy proxy;

    WebhookFaultRoute(FaultCell cell, FaultFixture fixture) throws IOException {
        super(cell, fixture);
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::handle);
        server.start();
        proxy = new TcpProxy(server.getAddress().getPort());
    }

    @Override
    Map<String, Object> linkSettings() {
        return Map.of("url", "http://127.0.0.1:" + proxy.port(), "timeout", timeoutMillis() + "ms");
    }

    @Override
    String brokerTopic(String topic, String key) {
        return "hooks/" + topic;
    }

    @Override
    TcpProxy proxy() {
        return proxy;
    }

    @Override
    void setBrokerFaulty(boolean faulty) {
        // The handler decides for each request.
    }

    private void handle(HttpExchange exchange) throws IOException {
        Object body = parse(exchange.getRequestBody().readAllBytes());
        if (!mustFail(body)) {
            accept(body);
            respond(exchange, 204);
            return;
        }
        switch (cell.fault()) {
            case REJECTED -> respond(exchange, 400);
            case REFUSED -> respond(exchange, 403);
            case ERROR -> respond(exchange, 500);
            case ABSENT -> respond(exchange, 503);
            case SLOW -> {}
        }
    }

    private static void respond(HttpExchange exchange, int status) throws IOException {
        exchange.sendResponseHeaders(status, -1);
        exchange.close();
    }

    @Override
    public void close() {
        proxy.close();
        server.stop(0);
    }
}
