package io.patchbay.bench.wire;

/**
 * The subset of MQTT 3.1.1 needed to publish with QoS 1. Outbound messages are PUBLISH packets and
 * inbound messages are PUBACK packets, both without the fixed header.
 */
public final class MqttFraming implements Framing {
    private static final byte[] CONNECT = {
        0x10, 12, 0, 4, 'M', 'Q', 'T', 'T', 4, /* clean session */ 2, 0, 0, 0, 0
    };

    private static final int CONNACK = 0x20;
    private static final int CONNACK_BYTES = 4;
    private static final int PUBLISH_QOS_1 = 0x32;
    private static final int PUBACK = 0x40;
    private static final int PUBACK_BYTES = 4;

    @Override
    public byte[] handshakeRequest() {
        return CONNECT.clone();
    }

    @Override
    public int readHandshakeResponse(byte[] data, int from, int to) {
        if (to - from < CONNACK_BYTES) {
            return -1;
        }
        if (data[from] != CONNACK || data[from + 3] != 0) {
            throw new WireProtocolException(
                    "MQTT broker rejected the connection with return code %02x"
                            .formatted(data[from + 3]));
        }
        return from + CONNACK_BYTES;
    }

    @Override
    public void beginFrame(ByteArrayBuilder out, int length) {
        out.put(PUBLISH_QOS_1);
        int rest = length;
        for (; rest > 0x7f; rest >>>= 7) {
            out.put((rest & 0x7f) | 0x80);
        }
        out.put(rest);
    }

    @Override
    public void endFrame(ByteArrayBuilder out, int bodyStart) {}

    @Override
    public void writePong(ByteArrayBuilder out, byte[] data, int from, int length) {
        throw new IllegalStateException("unexpected ping from an MQTT broker");
    }

    @Override
    public int readFrame(byte[] data, int from, int to, Sink sink) {
        if (to - from < PUBACK_BYTES) {
            return from;
        }
        if (data[from] == PUBACK) {
            sink.onMessage(data, from + 2, PUBACK_BYTES - 2);
        } else {
            sink.onClose("unexpected MQTT packet type %02x".formatted(data[from]));
        }
        return from + PUBACK_BYTES;
    }
}
