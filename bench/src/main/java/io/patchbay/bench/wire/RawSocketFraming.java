package io.patchbay.bench.wire;

/** Client-side WAMP RawSocket framing. Advertises a maximum message size of 16 MiB. */
public final class RawSocketFraming implements Framing {
    private static final int MAGIC = 0x7f;
    private static final int LENGTH_16_MIB = 0xf;

    private final Format format;

    public RawSocketFraming(Format format) {
        this.format = format;
    }

    @Override
    public byte[] handshakeRequest() {
        return new byte[] {MAGIC, (byte) (LENGTH_16_MIB << 4 | format.rawSocketId()), 0, 0};
    }

    @Override
    public int readHandshakeResponse(byte[] data, int from, int to) {
        if (to - from < 4) {
            return -1;
        }
        if (data[from] != MAGIC || (data[from + 1] & 0xf) != format.rawSocketId()) {
            throw new WireProtocolException(
                    "RawSocket handshake rejected: %02x %02x"
                            .formatted(data[from], data[from + 1]));
        }
        return from + 4;
    }

    @Override
    public void beginFrame(ByteArrayBuilder out, int length) {
        RawSocketFrames.writeHeader(out, RawSocketFrames.MESSAGE, length);
    }

    @Override
    public void endFrame(ByteArrayBuilder out, int bodyStart) {}

    @Override
    public void writePong(ByteArrayBuilder out, byte[] data, int from, int length) {
        RawSocketFrames.writeHeader(out, RawSocketFrames.PONG, length);
        out.put(data, from, length);
    }

    @Override
    public int readFrame(byte[] data, int from, int to, Sink sink) {
        return RawSocketFrames.readFrame(data, from, to, sink);
    }
}
