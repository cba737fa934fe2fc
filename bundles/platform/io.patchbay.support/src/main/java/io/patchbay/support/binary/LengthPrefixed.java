package io.patchbay.support.binary;

import io.patchbay.wamp.format.ByteSink;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Encodes byte arrays, UTF-8 strings and lists with a four-byte big-endian length prefix. */
public final class LengthPrefixed {
    private LengthPrefixed() {}

    public static void writeBytes(ByteSink sink, byte[] bytes) {
        sink.putInt(bytes.length);
        sink.put(bytes, 0, bytes.length);
    }

    public static void writeString(ByteSink sink, String text) {
        writeBytes(sink, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Writes the number of items, and passes each to the writer. */
    public static <T> void writeList(ByteSink sink, Collection<T> items, Consumer<T> writer) {
        sink.putInt(items.size());
        items.forEach(writer);
    }

    /** Reads a list. The reader must consume input, so that the buffer bounds the size. */
    public static <T> List<T> readList(ByteBuffer buffer, Supplier<T> reader) {
        var items = new ArrayList<T>();
        for (int remaining = buffer.getInt(); remaining > 0; remaining--) {
            items.add(reader.get());
        }
        return items;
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
