package io.patchbay.bench.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class RawSocketFramingTest {
    private final Framing framing = new RawSocketFraming(Format.MSGPACK);
    private final RecordingFrameSink frames = new RecordingFrameSink();

    @Test
    void advertisesSerializerAndMaximumLength() {
        assertThat(framing.handshakeRequest()).isEqualTo(Hex.bytes("7f f2 00 00"));
    }

    @Test
    void waitsForCompleteHandshakeResponse() {
        assertThat(framing.readHandshakeResponse(Hex.bytes("7f f2 00"), 0, 3)).isEqualTo(-1);
        assertThat(framing.readHandshakeResponse(Hex.bytes("7f a2 00 00 99"), 0, 5)).isEqualTo(4);
    }

    @Test
    void throwsOnRejectedHandshake() {
        assertThatThrownBy(() -> framing.readHandshakeResponse(Hex.bytes("7f 10 00 00"), 0, 4))
                .isInstanceOf(WireProtocolException.class)
                .hasMessageContaining("7f 10");
    }

    @Test
    void writesLengthPrefix() {
        ByteArrayBuilder out = new ByteArrayBuilder();

        framing.beginFrame(out, 0x01_0203);

        assertThat(out.toArray()).isEqualTo(Hex.bytes("00 01 02 03"));
    }

    @Test
    void readsOnlyCompleteMessageAndPingFrames() {
        byte[] data = Hex.bytes("00000002 aabb  01000001 cc  02000000  00000003 dd");

        int used = frames.readAll(framing, data);

        assertThat(used).isEqualTo(15);
        assertThat(frames.messages).containsExactly(Hex.bytes("aabb"));
        assertThat(frames.pings).containsExactly(Hex.bytes("cc"));
    }

    @Test
    void unknownFrameTypeClosesTheConnection() {
        frames.readAll(framing, Hex.bytes("07000000"));

        assertThat(frames.closeReasons).hasSize(1);
    }

    @Test
    void writesPong() {
        ByteArrayBuilder out = new ByteArrayBuilder();

        framing.writePong(out, Hex.bytes("cc"), 0, 1);

        assertThat(out.toArray()).isEqualTo(Hex.bytes("02000001 cc"));
    }
}
