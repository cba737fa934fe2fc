package io.patchbay.support.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.concurrent.TimeoutException;

class BoundedHttpClientTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final BoundedHttpClient client = new BoundedHttpClient(TIMEOUT);
    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    exchange.sendResponseHeaders(200, 0);
                    exchange.getResponseBody().write(new byte[100]);
                    exchange.getResponseBody().flush();
                    if (exchange.getRequestURI().getPath().equals("/complete")) {
                        exchange.close();
                    }
                });
        server.start();
    }

    @AfterEach
    void stop() {
        client.close();
        server.stop(0);
    }

    private HttpRequest get(String path) {
        return HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + server.getAddress().getPort() + path))
                .build();
    }

    @Test
    void acceptsBodyAtTheLimit() {
        assertThat(client.send(get("/complete"), TIMEOUT, 100).join().body()).hasSize(100);
    }

    @Test
    void rejectsOversizedBodyBeforeItEnds() {
        assertThatThrownBy(client.send(get("/stalled"), TIMEOUT, 99)::join)
                .hasCauseInstanceOf(ResponseTooLargeException.class);
    }

    @Test
    void timesOutWhenBodyStalls() {
        assertThatThrownBy(client.send(get("/stalled"), Duration.ofMillis(300), 100)::join)
                .hasCauseInstanceOf(TimeoutException.class);
    }
}
