package io.patchbay.bench.wire;

/**
 * Codec for RawSocket frames, which consist of a type byte, a three-byte length and the payload.
 */
final class RawSocketFrames {
    static final int HEADER_BYTES = 4;
    static final int MESSAGE = 0;
    static final int PING = 1;
    static final int PONG = 2;

    private RawSocketFrames() {}

    static void writeHeader(ByteArrayBuilder out, int type, int length) {
        out.putBigEndian((long) type << 24 | length, HEADER_BYTES);
    }

    static int readFrame(byte[] data, int from, int to, Framing.Sink sink) {
        int bodyStart = from + HEADER_BYTES;
        if (bodyStart > to) {
            return from;
        }
        int length =
                ((data[from + 1] & 0xff) << 16)
                        | ((data[from + 2] & 0xff) << 8)
                        | (data[from + 3] & 0xff);
        if (bodyStart + length > to) {
            return from;
        }
        switch (data[from]) {
            case MESSAGE -> sink.onMessage(data, bodyStart, length);
            case PING -> sink.onPing(data, bodyStart, length);
            case PONG -> {}
            default -> sink.onClose("unknown RawSocket frame type " + data[from]);
        }
        return bodyStart + length;
    }
}
