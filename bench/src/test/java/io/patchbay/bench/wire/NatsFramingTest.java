package io.patchbay.bench.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.US_ASCII;

import org.junit.jupiter.api.Test;

import java.util.Arrays;

class NatsFramingTest {
    private final NatsFraming framing = new NatsFraming("echo");
    private final RecordingFrameSink sink = new RecordingFrameSink();

    @Test
    void completesHandshakeWhenSubscriptionIsConfirmed() {
        byte[] response = bytes("INFO {}\r\nPONG\r\n");

        assertThat(framing.handshakeRequest())
                .asString(US_ASCII)
                .endsWith("\r\nSUB echo 1\r\nPING\r\n");
        assertThat(framing.readHandshakeResponse(response, 0, response.length - 1)).isEqualTo(-1);
        assertThat(framing.readHandshakeResponse(response, 0, response.length))
                .isEqualTo(response.length);
    }

    @Test
    void reportsRejectedHandshake() {
        byte[] response = bytes("INFO {}\r\n-ERR 'Authorization Violation'\r\n");

        assertThatThrownBy(() -> framing.readHandshakeResponse(response, 0, response.length))
                .hasMessageContaining("Authorization Violation");
    }

    @Test
    void echoedRequestIsPublishedToReplySubject() {
        sink.readAll(framing, bytes("MSG echo 1 inbox.7 12\r\nhello\r\nworld\r\n"));
        ByteArrayBuilder out = new ByteArrayBuilder();

        framing.beginFrame(out, sink.messages.getFirst().length);
        out.put(sink.messages.getFirst());
        framing.endFrame(out, 0);

        assertThat(out.toArray())
                .asString(US_ASCII)
                .isEqualTo("PUB inbox.7 12\r\nhello\r\nworld\r\n");
    }

    @Test
    void waitsForCompleteMessage() {
        byte[] message = bytes("MSG echo 1 2\r\nhi\r\n");

        for (int length = 0; length < message.length; length++) {
            assertThat(sink.readAll(framing, Arrays.copyOf(message, length))).isZero();
        }
        assertThat(sink.readAll(framing, message)).isEqualTo(message.length);
        assertThat(sink.messages).containsExactly(bytes("2\r\nhi"));
    }

    @Test
    void reportsPingsAndErrorsAndSkipsOtherLines() {
        sink.readAll(framing, bytes("INFO {}\r\nPING\r\n-ERR 'Slow Consumer'\r\n"));

        assertThat(sink.pings).hasSize(1);
        assertThat(sink.closeReasons).containsExactly("-ERR 'Slow Consumer'");
        assertThat(sink.messages).isEmpty();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(US_ASCII);
    }
}
