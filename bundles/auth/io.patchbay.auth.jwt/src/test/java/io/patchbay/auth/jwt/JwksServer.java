package io.patchbay.auth.jwt;

import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** A test HTTP server for a JWKS and a discovery document. */
final class JwksServer implements AutoCloseable {
    private final HttpServer server;
    private final AtomicInteger fetches = new AtomicInteger();
    private volatile String keys = "";
    private volatile String discoveryDocument = "";
    private volatile boolean redirects;

    JwksServer() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::handle);
        server.start();
    }

    void publish(JWK... published) {
        keys = new JWKSet(List.of(published)).toPublicJWKSet().toString();
    }

    /** Serves a discovery document with the given issuer and JWKS URL. */
    void setDiscoveryDocument(String issuer, String jwksUrl) {
        discoveryDocument = "{\"issuer\":\"%s\",\"jwks_uri\":\"%s\"}".formatted(issuer, jwksUrl);
    }

    void setDiscoveryDocument(String document) {
        discoveryDocument = document;
    }

    String baseUrl() {
        return url().replace("/keys", "");
    }

    void redirect() {
        redirects = true;
    }

    int fetches() {
        return fetches.get();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/keys";
    }

    private void handle(HttpExchange exchange) throws IOException {
        fetches.incrementAndGet();
        if (redirects && exchange.getRequestURI().getPath().equals("/keys")) {
            exchange.getResponseHeaders().add("Location", "/elsewhere");
            exchange.sendResponseHeaders(302, -1);
        } else {
            boolean isDiscovery =
                    exchange.getRequestURI().getPath().endsWith("openid-configuration");
            byte[] body = (isDiscovery ? discoveryDocument : keys).getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
