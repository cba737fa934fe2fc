package io.patchbay.bridge.mqtt;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Consumer;

/**
 * Strips the headers from a broker's WebSocket frames (RFC 6455, section 5.2). Not thread-safe.
 *
 * <p>Paho's receiver cannot be used: it disconnects on a ping or a continuation frame, and it
 * buffers each frame, which Mosquitto makes as large as a producer's message.
 */
final class WebSocketPayloadStream extends InputStream {
    private static final int OPCODE_MASK = 0xF;
    private static final int CONTINUATION = 0x0;
    private static final int BINARY = 0x2;
    private static final int CLOSE = 0x8;
    private static final int PING = 0x9;
    private static final int PONG = 0xA;
    private static final int LENGTH_16_BIT = 126;
    private static final int LENGTH_64_BIT = 127;

    private final DataInputStream frames;
    private final Consumer<byte[]> onPing;
    private long remainingInFrame;

    WebSocketPayloadStream(InputStream socket, Consumer<byte[]> onPing) {
        this.frames = new DataInputStream(new BufferedInputStream(socket));
        this.onPing = onPing;
    }

    @Override
    public int read() throws IOException {
        var one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        while (remainingInFrame == 0 && length > 0) {
            startFrame();
        }
        int count = frames.read(bytes, offset, (int) Math.min(length, remainingInFrame));
        remainingInFrame -= Math.max(count, 0);
        return count;
    }

    private void startFrame() throws IOException {
        int opcode = frames.readUnsignedByte() & OPCODE_MASK;
        int length = frames.readUnsignedByte();
        switch (opcode) {
            case BINARY, CONTINUATION ->
                    remainingInFrame =
                            switch (length) {
                                case LENGTH_16_BIT -> frames.readUnsignedShort();
                                case LENGTH_64_BIT -> frames.readLong();
                                default -> length;
                            };
            case PING -> onPing.accept(frames.readNBytes(length));
            case PONG -> frames.skipNBytes(length);
            case CLOSE -> {
                String status = length < 2 ? "" : " with status " + frames.readUnsignedShort();
                throw new IOException("the broker closed the WebSocket" + status);
            }
            default -> throw new IOException("the server sent a non-binary WebSocket frame");
        }
    }
}
