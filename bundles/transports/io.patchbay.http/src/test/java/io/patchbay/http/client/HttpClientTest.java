package io.patchbay.http.client;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.http.BodyWriter;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.RequestHandling;
import io.patchbay.api.outbound.ClientRequest;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.api.outbound.OutboundClient;
import io.patchbay.http.server.ListenerFixture;
import io.patchbay.http.server.MetricSnapshot;
import io.patchbay.net.outbound.OutboundService;
import io.patchbay.testsupport.Timeouts;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;

/** Tests the outbound client against an HTTP listener. */
class HttpClientTest {
    private static final int LARGE_BODY_BYTES = 8 * 1024 * 1024;

    private final ListenerFixture fixture = new ListenerFixture();
    private final OutboundClient client =
            OutboundService.standalone().open("test", ConnectionSettings.DEFAULTS);

    @AfterEach
    void close() {
        client.close();
        fixture.close();
    }

    private static ClientRequest request(String method, int port, String path, String body) {
        return ClientRequest.of(
                        method,
                        URI.create("http://127.0.0.1:" + port + path),
                        Map.of("x-a", List.of("b")),
                        bytes(body))
                .withTimeouts(Timeouts.WAIT, Timeouts.WAIT);
    }

    private static ClientRequest upload(int port, Flow.Publisher<ByteBuffer> body, long length) {
        return request("POST", port, "/s", "").withStream(body, length);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static HttpResponse awaitResponse(CompletableFuture<HttpResponse> response)
            throws Exception {
        return response.get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Reads the entire response body. */
    private static String read(HttpResponse response) throws Exception {
        var collector = new BodyCollector();
        response.stream().orElseThrow().subscribe(collector);
        return collector.text.get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static final class BodyCollector implements Flow.Subscriber<ByteBuffer> {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        private final CompletableFuture<String> text = new CompletableFuture<>();

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            subscription.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(ByteBuffer chunk) {
            bytes.write(chunk.array(), chunk.position(), chunk.remaining());
        }

        @Override
        public void onError(Throwable cause) {
            text.completeExceptionally(cause);
        }

        @Override
        public void onComplete() {
            text.complete(bytes.toString(StandardCharsets.UTF_8));
        }
    }

    @Test
    void reusesConnectionForSequentialRequests() throws Exception {
        fixture.mountEcho("/echo");

        for (String method : List.of("GET", "POST", "HEAD", "PUT")) {
            String body = method.startsWith("P") ? "hello" : "";
            HttpResponse response =
                    awaitResponse(
                            client.stream(request(method, fixture.port(), "/echo?a=b%20c", body)));

            assertThat(response.status()).isEqualTo(200);
            assertThat(response.headers()).containsEntry("content-type", List.of("text/plain"));
            assertThat(read(response))
                    .isEqualTo(method.equals("HEAD") ? "" : method + " /echo {a=[b c]} " + body);
            assertThat(new MetricSnapshot(fixture.listener()).get("patchbay_http_connections"))
                    .isEqualTo(1);
        }
    }

    @Test
    void streamsBodiesInBothDirectionsConcurrently() throws Exception {
        fixture.mountWithHandling(
                "/s",
                head ->
                        RequestHandling.streamed(
                                        request ->
                                                CompletableFuture.completedStage(
                                                        HttpResponse.streamed(
                                                                200, request.exchange().body())))
                                .withBodyLimit(LARGE_BODY_BYTES));
        var body = new BodyWriter(LARGE_BODY_BYTES);
        body.write(bytes("begun"));

        HttpResponse response = awaitResponse(client.stream(upload(fixture.port(), body, -1)));
        body.write(new byte[LARGE_BODY_BYTES - 5]);
        body.end();

        assertThat(read(response)).startsWith("begun").hasSize(LARGE_BODY_BYTES);
    }

    /** Servers may reject an oversized request without reading its body. */
    @Test
    void acceptsResponseBeforeRequestIsComplete() throws Exception {
        try (var server =
                new ScriptedServer("HTTP/1.1 413 Too Large\r\ncontent-length: 3\r\n\r\nbig")) {
            var body = new BodyWriter(LARGE_BODY_BYTES);
            body.write(new byte[LARGE_BODY_BYTES]);

            HttpResponse response =
                    awaitResponse(
                            client.stream(upload(server.port(), body, 2L * LARGE_BODY_BYTES)));

            assertThat(response.status()).isEqualTo(413);
            assertThat(read(response)).isEqualTo("big");
            await().until(() -> !body.write(new byte[1]));
        }
    }

    @Test
    void distinguishesTruncatedFromCloseDelimitedResponse() throws Exception {
        try (var server = new ScriptedServer("HTTP/1.1 200 OK\r\n\r\nall")) {
            assertThat(read(awaitResponse(client.stream(request("GET", server.port(), "/", "")))))
                    .isEqualTo("all");
        }
        try (var server = new ScriptedServer("HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\nhalf")) {
            HttpResponse response =
                    awaitResponse(client.stream(request("GET", server.port(), "/", "")));
            assertThatThrownBy(() -> read(response)).hasCauseInstanceOf(IOException.class);
        }
        for (String response : List.of("", "HTTP/1.1 200 OK\r\nx: ", "SSH-2.0-OpenSSH\r\n\r\n")) {
            try (var server = new ScriptedServer(response)) {
                assertThatThrownBy(
                                () ->
                                        awaitResponse(
                                                client.stream(
                                                        request("GET", server.port(), "/", ""))))
                        .isInstanceOf(ExecutionException.class)
                        .hasCauseInstanceOf(IOException.class);
            }
        }
    }

    /** Otherwise the next request would receive the unsolicited response. */
    @Test
    void closesConnectionOnUnsolicitedResponse() throws Exception {
        String response = "HTTP/1.1 200 OK\r\ncontent-length: 3\r\n\r\n";
        try (var server = new ScriptedServer(response + "one" + response + "bad")) {
            assertThat(read(awaitResponse(client.stream(request("GET", server.port(), "/", "")))))
                    .isEqualTo("one");
            assertThat(read(awaitResponse(client.stream(request("GET", server.port(), "/", "")))))
                    .isEqualTo("one");
        }
    }

    @Test
    void abortsRequestOnTimeoutOrCancellation() throws Exception {
        fixture.mount("/never", request -> new CompletableFuture<>());
        ClientRequest longTimeout = request("GET", fixture.port(), "/never", "");
        var shortTimeout = longTimeout.withTimeouts(Timeouts.WAIT, Duration.ofMillis(50));

        assertThatThrownBy(() -> awaitResponse(client.stream(shortTimeout)))
                .hasMessageContaining("timed out after 50 ms");
        CompletableFuture<HttpResponse> canceled = client.stream(longTimeout);
        await().until(
                        () ->
                                new MetricSnapshot(fixture.listener())
                                                .get("patchbay_http_connections")
                                        == 1);
        canceled.cancel(true);

        await().until(
                        () ->
                                new MetricSnapshot(fixture.listener())
                                                .get("patchbay_http_connections")
                                        == 0);
    }

    @Test
    void rejectsHeaderInjection() {
        ClientRequest valid = request("GET", 1, "/", "");
        var withInjectedHeader =
                ClientRequest.of(
                        "GET", valid.uri(), Map.of("x-a", List.of("b\r\nx-c: d")), new byte[0]);

        assertThatThrownBy(() -> client.stream(withInjectedHeader))
                .isInstanceOf(IllegalArgumentException.class);
    }

    /** A server that reads a request head, sends a fixed response and closes the connection. */
    private static final class ScriptedServer implements AutoCloseable {
        private final ServerSocket socket =
                new ServerSocket(0, 10, InetAddress.getLoopbackAddress());

        ScriptedServer(String response) throws IOException {
            Thread.ofVirtual().start(() -> serve(response));
        }

        private void serve(String response) {
            while (!socket.isClosed()) {
                try (Socket client = socket.accept()) {
                    InputStream in = client.getInputStream();
                    var head = new StringBuilder();
                    while (head.indexOf("\r\n\r\n") < 0) {
                        head.append((char) in.read());
                    }
                    client.getOutputStream().write(bytes(response));
                } catch (IOException e) {
                    // The client disconnected or the test has finished.
                }
            }
        }

        int port() {
            return socket.getLocalPort();
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
