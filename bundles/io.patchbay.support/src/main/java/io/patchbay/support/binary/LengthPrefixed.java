package io.patchbay.support.binary;

import io.patchbay.wamp.format.ByteSink;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Encodes byte arrays and UTF-8 strings with a four-byte big-endian length prefix. */
public final class LengthPrefixed {
    private LengthPrefixed() {}

    public static void writeBytes(ByteSink sink, byte[] bytes) {
        sink.putInt(bytes.length);
        sink.put(bytes, 0, bytes.length);
    }

    public static void writeString(ByteSink sink, String text) {
        writeBytes(sink, text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Reads a field. Validates the length before allocating memory.
     *
     * @throws java.nio.BufferUnderflowException if the prefix is truncated
     * @throws IllegalArgumentException if the length is negative or exceeds the remaining input
     */
    public static byte[] readBytes(ByteBuffer buffer) {
        int length = buffer.getInt();
        if (length < 0 || length > buffer.remaining()) {
            throw new IllegalArgumentException(
                    "invalid field length %d with %d bytes remaining"
                            .formatted(length, buffer.remaining()));
        }
        byte[] bytes = new byte[length];
        buffer.get(bytes);
        return bytes;
    }

    /** Reads a field with {@link #readBytes} and decodes it as UTF-8. */
    public static String readString(ByteBuffer buffer) {
        return new String(readBytes(buffer), StandardCharsets.UTF_8);
    }
}
