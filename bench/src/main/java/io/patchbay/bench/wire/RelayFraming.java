package io.patchbay.bench.wire;

/**
 * Framing for the bare relay: one role byte, followed by RawSocket frames with non-WAMP payloads.
 * The relay acknowledges the connection by returning the role byte.
 */
public final class RelayFraming implements Framing {
    private final Role role;

    public RelayFraming(Role role) {
        this.role = role;
    }

    /** The role of a relay connection. */
    public enum Role {
        CALLER('C'),
        CALLEE('E'),
        PUBLISHER('P'),
        SUBSCRIBER('S');

        private final char code;

        Role(char code) {
            this.code = code;
        }

        public char code() {
            return code;
        }
    }

    @Override
    public byte[] handshakeRequest() {
        return new byte[] {(byte) role.code()};
    }

    @Override
    public int readHandshakeResponse(byte[] data, int from, int to) {
        return from < to ? from + 1 : -1;
    }

    @Override
    public void beginFrame(ByteArrayBuilder out, int length) {
        RawSocketFrames.writeHeader(out, RawSocketFrames.MESSAGE, length);
    }

    @Override
    public void endFrame(ByteArrayBuilder out, int bodyStart) {}

    @Override
    public void writePong(ByteArrayBuilder out, byte[] data, int from, int length) {}

    @Override
    public int readFrame(byte[] data, int from, int to, Sink sink) {
        return RawSocketFrames.readFrame(data, from, to, sink);
    }
}
