package io.patchbay.itests.fuzz;

import io.patchbay.transport.rawsocket.RawSocketTransport;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;

/** Fuzzes the handshake and the frames of RawSocket. */
class RawSocketFuzzTest extends SocketFuzzTarget {
    private static final int MESSAGE = 0;
    private static final int PING = 1;
    private static final int PONG = 2;

    @Override
    protected void listen(Path socket) {
        new RawSocketTransport(
                loops, router, configuration("io.patchbay.transport.rawsocket-fuzz", socket));
    }

    @Override
    protected List<byte[]> seeds() {
        byte[] json = HexFormat.of().parseHex("7ff10000");
        byte[] smallMsgPack = HexFormat.of().parseHex("7f020000");
        return List.of(
                concat(json, frame(MESSAGE, 8), frame(PING, 3), frame(MESSAGE, 6)),
                concat(smallMsgPack, frame(MESSAGE, 4), frame(PONG, 0), frame(MESSAGE, 602)));
    }

    private static byte[] frame(int type, int length) {
        return ByteBuffer.allocate(Integer.BYTES + length).putInt(type << 24 | length).array();
    }
}
