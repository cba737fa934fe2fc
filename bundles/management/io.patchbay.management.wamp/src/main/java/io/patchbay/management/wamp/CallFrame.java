package io.patchbay.management.wamp;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * A piece of a request or response between nodes. A message consists of the parts of {@link
 * CallCodec}, and each part of one or more frames. The frames of different messages interleave.
 *
 * @param id chosen by the sender of the request
 * @param realm the realm of the caller, whose memory holds the message
 * @param partsLeft the number of parts that follow this frame's part
 * @param partBytes the size of this frame's part
 */
record CallFrame(
        boolean isRequest, long id, String realm, int partsLeft, int partBytes, ByteBuffer data) {

    private static final byte REQUEST = 1;
    private static final byte RESPONSE = 2;
    private static final int FIXED_BYTES = 1 + Long.BYTES + 4 * Integer.BYTES;

    byte[] encode() {
        byte[] name = realm.getBytes(UTF_8);
        return ByteBuffer.allocate(FIXED_BYTES + name.length + data.remaining())
                .put(isRequest ? REQUEST : RESPONSE)
                .putLong(id)
                .putInt(name.length)
                .put(name)
                .putInt(partsLeft)
                .putInt(partBytes)
                .putInt(data.remaining())
                .put(data.duplicate())
                .array();
    }

    /** Returns a frame that shares the buffer's content, or {@code null} for an unknown type. */
    static @Nullable CallFrame read(ByteBuffer in) {
        byte type = in.get();
        if (type != REQUEST && type != RESPONSE) {
            return null;
        }
        return new CallFrame(
                type == REQUEST,
                in.getLong(),
                UTF_8.decode(slice(in)).toString(),
                in.getInt(),
                in.getInt(),
                slice(in));
    }

    private static ByteBuffer slice(ByteBuffer in) {
        int length = in.getInt();
        ByteBuffer slice = in.slice(in.position(), length);
        in.position(in.position() + length);
        return slice;
    }
}
