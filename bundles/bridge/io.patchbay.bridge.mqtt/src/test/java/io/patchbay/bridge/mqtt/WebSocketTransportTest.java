package io.patchbay.bridge.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.net.URI;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Tests hostile input. {@link MqttConnectorIT} tests the exchange with a real broker. */
class WebSocketTransportTest {
    private static final HexFormat HEX = HexFormat.of();

    /** A peer that sends the given bytes, followed by an endless stream of the letter x. */
    private record Peer(InputStream input, ByteArrayOutputStream output) implements MqttTransport {
        Peer(byte[] start) {
            this(
                    new SequenceInputStream(new ByteArrayInputStream(start), new Endless()),
                    new ByteArrayOutputStream());
        }

        @Override
        public void connect() {}

        @Override
        public void close() {}

        WebSocketTransport transport() {
            return new WebSocketTransport(
                    this,
                    URI.create("ws://broker/mqtt"),
                    () -> CompletableFuture.completedFuture(Map.of()));
        }
    }

    private static final class Endless extends InputStream {
        @Override
        public int read() {
            return 'x';
        }
    }

    @ParameterizedTest
    @CsvSource({
        "HTTP/1.1 200 OK|Sec-WebSocket-Accept: a||, HTTP status 200",
        "HTTP/1.1 403 Forbidden|Transfer-Encoding: chunked||7fffffff|, HTTP status 403",
        "HTTP/1.1 101 Switching Protocols|Sec-WebSocket-Accept: a||, Sec-WebSocket-Accept",
        "HTTP/1.1 101 Switching Protocols|Endless: header, too long",
        "SSH-2.0-OpenSSH||, not HTTP"
    })
    void rejectsHandshakeWithoutReadingBody(String response, String reason) {
        var peer = new Peer(response.replace("|", "\r\n").getBytes(ISO_8859_1));

        assertThatThrownBy(peer.transport()::connect)
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("did not upgrade", reason);
    }

    @Test
    void streamsFramesOfAnyLengthAndAnswersPingBetweenThem() throws IOException {
        var peer = new Peer(HEX.parseHex("020161" + "890107" + "0000" + "807f7fffffffffffffff"));

        assertThat(peer.transport().input().readNBytes(3)).asString(ISO_8859_1).isEqualTo("axx");

        byte[] pong = peer.output().toByteArray();
        assertThat(pong).hasSize(7).startsWith(HEX.parseHex("8a81"));
        assertThat(pong[6] ^ pong[2]).isEqualTo(7);
    }

    @ParameterizedTest
    @CsvSource({
        "897f000000007fffffff, oversized",
        "827fffffffffffffffff, malformed",
        "8281, malformed",
        "8101, non-binary",
        "c201, non-binary",
        "880203e9, status 1001"
    })
    void failsOnFrame(String frame, String reason) throws IOException {
        InputStream input = new Peer(HEX.parseHex(frame)).transport().input();

        assertThatThrownBy(input::read)
                .isInstanceOf(IOException.class)
                .hasMessageContaining(reason);
    }
}
