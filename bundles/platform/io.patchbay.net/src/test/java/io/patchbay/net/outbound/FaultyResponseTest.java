package io.patchbay.net.outbound;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.outbound.ClientRequest;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.api.outbound.OutboundClient;
import io.patchbay.net.EventLoops;
import io.patchbay.testsupport.Timeouts;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/** Checks that no byte of a faulty response reaches the next exchange, however it is split. */
class FaultyResponseTest {
    private static final String OK = "HTTP/1.1 200 OK\r\n";
    private static final String CHUNKED = "transfer-encoding: chunked\r\n\r\n";
    private static final String FORGED =
            "HTTP/1.1 307 Go\r\nlocation: //evil\r\ncontent-length: 0\r\n\r\n";
    private static final List<String> SURPLUS =
            List.of(FORGED, "\r\n" + FORGED, "body", "0\r\n\r\n");

    /** The ways in which a valid response ends without closing its connection. */
    enum Framing {
        LENGTH(OK + "content-length: 3\r\n\r\nabc"),
        EMPTY(OK + "content-length: 0\r\n\r\n"),
        WHOLE_READ(OK + "content-length: 8151\r\n\r\n" + "x".repeat(8151)),
        CHUNKS(OK + CHUNKED + "1\r\na\r\n2;x=y\r\nbc\r\n0\r\n\r\n"),
        TRAILER(OK + CHUNKED + "3\r\nabc\r\n0\r\nx: y\r\n\r\n"),
        INTERIM("HTTP/1.1 103 Early Hints\r\n\r\n" + OK + "content-length: 3\r\n\r\nabc"),
        HEAD(OK + "content-length: 4\r\n\r\n"),
        HEAD_OF_CHUNKS(OK + CHUNKED),
        NO_CONTENT("HTTP/1.1 204 No Content\r\n\r\n"),
        NOT_MODIFIED("HTTP/1.1 304 Not Modified\r\ncontent-length: 4\r\n\r\n");

        final String response;

        Framing(String response) {
            this.response = response;
        }

        String method() {
            return name().startsWith("HEAD") ? "HEAD" : "POST";
        }
    }

    private final Random random = new Random(1);
    private EventLoops loops;
    private OutboundService outbound;
    private OutboundClient client;
    private ServerSocket server;

    @BeforeEach
    void start(@TempDir Path base) throws IOException {
        loops = new EventLoops(Map.of("io.threads", "1"));
        outbound = new OutboundService(loops, base);
        client = outbound.open("test", ConnectionSettings.DEFAULTS);
        server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        server.setSoTimeout(Timeouts.WAIT_MILLIS);
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
        client.close();
        outbound.close();
        loops.close();
    }

    @ParameterizedTest
    @EnumSource
    void discardsConnectionAfterSurplusBytes(Framing framing) throws IOException {
        for (int i = 0; i < 20; i++) {
            String surplus = SURPLUS.get(random.nextInt(SURPLUS.size()));
            surplus =
                    surplus.substring(
                            0, i < 4 ? surplus.length() : 1 + random.nextInt(surplus.length()));
            String bytes = framing.response + surplus;
            int split =
                    i % 2 == 0
                            ? framing.response.length()
                            : random.nextInt(framing.response.length());
            var response = send(framing.method());
            try (Socket socket = accept()) {
                write(socket, bytes.substring(0, split));
                write(socket, bytes.substring(split));

                assertThat(response.join().status()).isIn(200, 204, 304);
                assertNextExchangeUsesNewConnection();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1.1 204 No Content\r\ncontent-length: 4\r\n\r\n",
                "HTTP/1.1 204 No Content\r\n" + CHUNKED,
                "HTTP/1.0 200 OK\r\nconnection: keep-alive\r\n" + CHUNKED + "0\r\n\r\n",
                OK + "content-length: 9\r\n" + CHUNKED + "0\r\n\r\n",
                OK + "transfer-encoding: gzip\r\ncontent-length: 1\r\n\r\na",
                OK + "content-length: 1\r\ncontent-length: 2\r\n\r\na",
                OK + CHUNKED + "1\r\nab\r\n0\r\n\r\n"
            })
    void discardsConnectionAfterAmbiguousEnd(String bytes) throws IOException {
        var response = send("POST");
        try (Socket socket = accept()) {
            write(socket, bytes);
            response.exceptionally(rejected -> null).join();

            assertNextExchangeUsesNewConnection();
        }
    }

    @ParameterizedTest
    @EnumSource
    void reusesConnectionAfterValidResponse(Framing framing) throws IOException {
        var first = send(framing.method());

        try (Socket socket = accept()) {
            write(socket, framing.response);
            byte[] body = first.join().body();
            var second = send(framing.method());
            readRequest(socket);
            write(socket, framing.response);

            assertThat(second.join().body()).isEqualTo(body);
        }
    }

    @Test
    void passesOnTheChunksOfOneReadTogether() {
        var decoder = new ResponseDecoder();
        var channel = new EmbeddedChannel(decoder);
        decoder.expectResponseTo(HttpMethod.GET);

        for (String read :
                List.of(
                        OK + CHUNKED + "2\r\nab\r\n".repeat(100) + "2\r\nc",
                        "d\r\n1\r\ne\r\n0\r\n\r\n")) {
            channel.writeInbound(Unpooled.copiedBuffer(read, US_ASCII));
        }

        assertThat(channel.inboundMessages().stream().skip(1))
                .map(part -> ((HttpContent) part).content().toString(US_ASCII))
                .containsExactly("ab".repeat(100) + "c", "de", "");
        channel.finishAndReleaseAll();
    }

    private void assertNextExchangeUsesNewConnection() throws IOException {
        var response = send("POST");
        try (Socket socket = accept()) {
            write(socket, OK + "connection: close\r\ncontent-length: 4\r\n\r\nmine");
            assertThat(response.join().body()).asString(US_ASCII).isEqualTo("mine");
        }
    }

    private CompletableFuture<HttpResponse> send(String method) {
        URI uri = URI.create("http://127.0.0.1:" + server.getLocalPort());
        return client.send(
                ClientRequest.of(method, uri, Map.of(), new byte[0])
                        .withTimeouts(Timeouts.WAIT, Timeouts.WAIT),
                1 << 20);
    }

    private Socket accept() throws IOException {
        Socket socket = server.accept();
        socket.setSoTimeout(Timeouts.WAIT_MILLIS);
        socket.setTcpNoDelay(true);
        readRequest(socket);
        return socket;
    }

    private static void readRequest(Socket socket) throws IOException {
        var head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = socket.getInputStream().read();
            assertThat(next).as("the connection is open").isNotNegative();
            head.append((char) next);
        }
    }

    private static void write(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(US_ASCII));
    }
}
