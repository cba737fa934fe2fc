package io.patchbay.itests.distribution;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Semaphore;

/** The HTTP server to which the APIs of {@link GatewaySpecs} forward requests. */
final class GatewayUpstream implements AutoCloseable {
    /** Released once for each upload that starts arriving upstream. */
    final Semaphore uploads = new Semaphore(0);

    private final HttpServer server;

    GatewayUpstream() throws IOException {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", GatewayUpstream::echo);
        server.createContext("/uploads", this::countUpload);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Responds with the method, URI, authorization header and body of the request. */
    private static void echo(HttpExchange exchange) throws IOException {
        String echoed =
                exchange.getRequestMethod()
                        + " "
                        + exchange.getRequestURI()
                        + " "
                        + exchange.getRequestHeaders().getFirst("authorization")
                        + " "
                        + new String(
                                exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        byte[] body =
                echoed.repeat(echoed.contains("long") ? 10_000 : 1)
                        .getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().add("content-type", "text/plain");
        exchange.getResponseHeaders().add("x-from", "upstream");
        exchange.sendResponseHeaders(status(echoed), 0);
        try (var out = exchange.getResponseBody()) {
            out.write(body);
        }
    }

    /** Signals the first byte of the request body and responds with its total length. */
    private void countUpload(HttpExchange exchange) throws IOException {
        InputStream body = exchange.getRequestBody();
        int first = body.read() < 0 ? 0 : 1;
        uploads.release();
        long length = first + body.transferTo(OutputStream.nullOutputStream());
        byte[] responseBody = Long.toString(length).getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(200, responseBody.length);
        try (var out = exchange.getResponseBody()) {
            out.write(responseBody);
        }
    }

    private static int status(String echoed) {
        return echoed.contains("teapot") ? 418 : echoed.contains("broken") ? 500 : 200;
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
