package io.patchbay.http.server;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.RequestHandling;
import io.patchbay.testsupport.TestCertificate;
import io.patchbay.testsupport.Timeouts;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Tests HTTP/2 through ALPN over TLS and with prior knowledge over cleartext. */
class Http2ConnectionHandlerTest {
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int SETTINGS = 4;
    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;
    private static final byte[] PREFACE =
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    /** {@code :status: 400} in the static table of RFC 7541. */
    private static final byte STATUS_400 = (byte) 0x8c;

    private static final int LARGE_BODY_BYTES = 4 * 1024 * 1024;

    @TempDir static Path directory;
    private static TestCertificate server;

    private final ListenerFixture fixture =
            new ListenerFixture(
                    "tls.certificate.file",
                    server.certificate().toString(),
                    "tls.key.file",
                    server.key().toString());

    @BeforeAll
    static void createIdentity() throws Exception {
        server = TestCertificate.create(directory, "server");
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private static HttpClient client() throws Exception {
        return HttpClient.newBuilder().sslContext(server.trusting(server)).build();
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("https://localhost:" + fixture.port() + path));
    }

    @Test
    void negotiatesHttp2OrHttp1OverTls() throws Exception {
        fixture.mountEcho("/echo");

        try (HttpClient client = client()) {
            var response =
                    client.send(
                            request("/echo?a=b")
                                    .POST(HttpRequest.BodyPublishers.ofString("body"))
                                    .build(),
                            BodyHandlers.ofString());
            var http1Response =
                    client.send(
                            request("/echo").version(HttpClient.Version.HTTP_1_1).build(),
                            BodyHandlers.ofString());

            assertThat(response.version()).isEqualTo(HttpClient.Version.HTTP_2);
            assertThat(response.statusCode()).isEqualTo(200);
            assertThat(response.body()).isEqualTo("POST /echo {a=[b]} body");
            assertThat(http1Response.version()).isEqualTo(HttpClient.Version.HTTP_1_1);
            assertThat(http1Response.body()).isEqualTo("GET /echo {} ");
        }
    }

    @Test
    void multiplexesRequestsOnOneConnection() throws Exception {
        fixture.mountEcho("/echo");

        try (HttpClient client = client()) {
            client.send(request("/echo").build(), BodyHandlers.ofString());
            var responses = new ArrayList<CompletableFuture<java.net.http.HttpResponse<String>>>();
            for (int i = 0; i < 50; i++) {
                responses.add(
                        client.sendAsync(request("/echo?i=" + i).build(), BodyHandlers.ofString()));
            }

            for (int i = 0; i < 50; i++) {
                assertThat(responses.get(i).get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS).body())
                        .isEqualTo("GET /echo {i=[" + i + "]} ");
            }
            assertThat(new MetricSnapshot(fixture.listener()).get("patchbay_http_connections"))
                    .isEqualTo(1);
        }
    }

    @Test
    void streamsBodiesInBothDirections() throws Exception {
        fixture.mountWithHandling(
                "/s",
                head ->
                        RequestHandling.streamed(
                                        r ->
                                                CompletableFuture.completedStage(
                                                        HttpResponse.streamed(
                                                                200, r.exchange().body())))
                                .withBodyLimit(LARGE_BODY_BYTES));
        byte[] sent = new byte[LARGE_BODY_BYTES];
        new Random(1).nextBytes(sent);

        try (HttpClient client = client()) {
            var response =
                    client.send(
                            request("/s")
                                    .POST(HttpRequest.BodyPublishers.ofByteArray(sent))
                                    .build(),
                            BodyHandlers.ofByteArray());

            assertThat(response.version()).isEqualTo(HttpClient.Version.HTTP_2);
            assertThat(response.body()).isEqualTo(sent);
        }
    }

    @Test
    void abortsExchangeWhenClientCancels() throws Exception {
        var received = new CompletableFuture<Void>();
        var aborted = new CompletableFuture<Void>();
        fixture.mount(
                "/never",
                request -> {
                    request.exchange().onAbort(() -> aborted.complete(null));
                    received.complete(null);
                    return new CompletableFuture<>();
                });

        try (HttpClient client = client()) {
            var response = client.sendAsync(request("/never").build(), BodyHandlers.discarding());
            received.get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
            response.cancel(true);

            aborted.get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    @Test
    void rejectsOversizedBodyAndServesNextRequest() throws Exception {
        fixture.mountEcho("/echo");

        try (HttpClient client = client()) {
            var rejected =
                    client.send(
                            request("/echo")
                                    .POST(
                                            HttpRequest.BodyPublishers.ofByteArray(
                                                    new byte[LARGE_BODY_BYTES]))
                                    .build(),
                            BodyHandlers.ofString());
            var next = client.send(request("/echo").build(), BodyHandlers.ofString());

            assertThat(rejected.statusCode()).isEqualTo(413);
            assertThat(next.body()).isEqualTo("GET /echo {} ");
        }
    }

    @Test
    void supportsCleartextWithPriorKnowledge() throws Exception {
        try (var plain = new ListenerFixture();
                var socket = new Socket("127.0.0.1", open(plain))) {
            socket.setSoTimeout(Timeouts.WAIT_MILLIS);
            socket.getOutputStream().write(encodeRequest("/echo", "x"));
            var in = new DataInputStream(socket.getInputStream());

            assertThat(dataFrame(in)).isEqualTo("GET /echo {} ");
            plain.listener().deactivate();
            await().until(() -> in.read() < 0);
        }
    }

    @Test
    void respondsWith400ToMalformedPath() throws Exception {
        try (var plain = new ListenerFixture();
                var socket = new Socket("127.0.0.1", open(plain))) {
            socket.setSoTimeout(Timeouts.WAIT_MILLIS);
            socket.getOutputStream().write(encodeRequest("/echo HTTP/1.1", "x"));

            byte[] head = frame(new DataInputStream(socket.getInputStream()), HEADERS);

            assertThat(head).startsWith(STATUS_400);
        }
    }

    @Test
    void checksAuthorityOfLocalClient() throws Exception {
        try (var plain = new ListenerFixture();
                var socket = new Socket("127.0.0.1", open(plain))) {
            socket.setSoTimeout(Timeouts.WAIT_MILLIS);
            socket.getOutputStream().write(encodeRequest("/echo", "evil.example"));

            assertThat(dataFrame(new DataInputStream(socket.getInputStream()))).contains("421");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "RST_STREAM, 4, 3, 0, 00000008",
        "zero WINDOW_UPDATE, 4, 8, 0, 00000000",
        "overflowing WINDOW_UPDATE, 4, 8, 0, 7fffffff",
        "short PRIORITY, 4, 2, 0, 00",
        "DATA after the end, 5, 0, 0, 00",
        "HEADERS after the end, 5, 1, 5, 0001610162",
        "trailers without the end, 4, 1, 4, 0001610162",
        "pseudo-header in trailers, 4, 1, 5, 82",
    })
    @Tag("slow")
    void closesConnectionAfterManyResets(
            String name, int requestFlags, int type, int flags, String payload) throws Exception {
        try (var plain = new ListenerFixture("idle.timeout", "10m");
                var socket = new Socket("127.0.0.1", open(plain))) {
            plain.mount("/never", request -> new CompletableFuture<>());
            socket.setSoTimeout(Timeouts.WAIT_MILLIS);
            var bytes = new ByteArrayOutputStream();
            bytes.write(PREFACE);
            bytes.write(encodeFrame(SETTINGS, 0, 0, new byte[0]));
            for (int stream = 1; stream < 1000; stream += 2) {
                bytes.write(encodeFrame(HEADERS, requestFlags, stream, head("/never", "x")));
                bytes.write(encodeFrame(type, flags, stream, HexFormat.of().parseHex(payload)));
            }

            Throwable failure =
                    catchThrowable(
                            () -> {
                                socket.getOutputStream().write(bytes.toByteArray());
                                socket.getInputStream().readAllBytes();
                            });

            // A close with unread input resets the TCP connection.
            assertThat(failure == null || failure instanceof SocketException)
                    .as("closed, but got %s", failure)
                    .isTrue();
        }
    }

    private static int open(ListenerFixture fixture) {
        fixture.mountEcho("/echo");
        return fixture.port();
    }

    /**
     * Encodes the preface, empty SETTINGS and a request using the HPACK static table (RFC 7541).
     */
    private static byte[] encodeRequest(String path, String authority) throws IOException {
        var bytes = new ByteArrayOutputStream();
        bytes.write(PREFACE);
        bytes.write(encodeFrame(SETTINGS, 0, 0, new byte[0]));
        bytes.write(encodeFrame(HEADERS, END_HEADERS | END_STREAM, 1, head(path, authority)));
        return bytes.toByteArray();
    }

    private static byte[] head(String path, String authority) {
        return ("\202\206\4"
                        + (char) path.length()
                        + path
                        + "\1"
                        + (char) authority.length()
                        + authority)
                .getBytes(StandardCharsets.ISO_8859_1);
    }

    private static byte[] encodeFrame(int type, int flags, int stream, byte[] payload) {
        return ByteBuffer.allocate(9 + payload.length)
                .putInt(payload.length << 8 | type)
                .put((byte) flags)
                .putInt(stream)
                .put(payload)
                .array();
    }

    private static String dataFrame(DataInputStream in) throws IOException {
        return new String(frame(in, DATA), StandardCharsets.UTF_8);
    }

    /** Reads the payload of the next frame of the given type. */
    private static byte[] frame(DataInputStream in, int expectedType) throws IOException {
        while (true) {
            int length = in.readUnsignedByte() << 16 | in.readUnsignedShort();
            int type = in.readUnsignedByte();
            in.skipNBytes(5);
            byte[] content = in.readNBytes(length);
            if (type == expectedType) {
                return content;
            }
        }
    }
}
