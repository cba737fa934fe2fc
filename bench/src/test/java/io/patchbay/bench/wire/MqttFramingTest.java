package io.patchbay.bench.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class MqttFramingTest {
    private final Framing framing = new MqttFraming();
    private final RecordingFrameSink frames = new RecordingFrameSink();

    @Test
    void waitsForCompleteConnack() {
        assertThat(framing.readHandshakeResponse(Hex.bytes("20 02 00"), 0, 3)).isEqualTo(-1);
        assertThat(framing.readHandshakeResponse(Hex.bytes("20 02 00 00 40"), 0, 5)).isEqualTo(4);
    }

    @Test
    void throwsOnRejectedConnection() {
        assertThatThrownBy(() -> framing.readHandshakeResponse(Hex.bytes("20 02 00 05"), 0, 4))
                .isInstanceOf(WireProtocolException.class)
                .hasMessageContaining("05");
    }

    @Test
    void writesTypeAndLengthBeforeTheMessage() {
        ByteArrayBuilder out = new ByteArrayBuilder();

        framing.beginFrame(out, 321);

        assertThat(out.toArray()).isEqualTo(Hex.bytes("32 c1 02"));
    }

    @Test
    void readsOnlyCompletePubacks() {
        int used = frames.readAll(framing, Hex.bytes("40 02 00 07  40 02 01 02  40 02"));

        assertThat(used).isEqualTo(8);
        assertThat(frames.messages).containsExactly(Hex.bytes("00 07"), Hex.bytes("01 02"));
    }

    @Test
    void closesOnUnexpectedPacket() {
        frames.readAll(framing, Hex.bytes("e0 00 00 00"));

        assertThat(frames.closeReasons).hasSize(1);
    }
}
