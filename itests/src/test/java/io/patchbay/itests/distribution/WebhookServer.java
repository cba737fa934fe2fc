package io.patchbay.itests.distribution;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * An HTTP server on an ephemeral port that records webhooks or rejects them with a configurable
 * status.
 */
public final class WebhookServer implements AutoCloseable {
    private final List<Hook> hooks = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server;
    private volatile int status = 204;

    /** An accepted request. */
    record Hook(String path, String id, String body) {}

    public WebhookServer() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::handle);
        server.setExecutor(threads);
        server.start();
    }

    private void handle(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        int responseStatus = status;
        if (responseStatus == 204) {
            String id = exchange.getRequestHeaders().getFirst("webhook-id");
            hooks.add(new Hook(exchange.getRequestURI().getPath(), id, body));
        }
        exchange.sendResponseHeaders(responseStatus, -1);
        exchange.close();
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Sets the response status. Requests are recorded only while it is 204. */
    void respondWith(int newStatus) {
        status = newStatus;
    }

    List<Hook> hooks() {
        return hooks;
    }

    /** Returns the bodies of the accepted requests in order of arrival. */
    public List<String> bodies() {
        return hooks.stream().map(Hook::body).toList();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
