package io.patchbay.serializer.flatbuffers;

import io.patchbay.wamp.codec.MessageCodec;
import io.patchbay.wamp.format.MalformedDocumentException;
import io.patchbay.wamp.format.Utf8;
import io.patchbay.wamp.format.ValueWriter;

/**
 * Reads FlatBuffers tables in place. Every access is bounds-checked and reports an out-of-range
 * index as malformed input. Tables can share data, so a small buffer can expand to a large message;
 * callers must check the size before copying.
 */
final class TableReader {
    /** The position returned for an absent field. */
    static final int ABSENT = -1;

    private final byte[] data;
    private final int start;
    private final int end;

    TableReader(byte[] data, int offset, int length) {
        this.data = data;
        this.start = offset;
        this.end = offset + length;
    }

    int start() {
        return start;
    }

    /** Follows the offset stored at the index. Offsets always point forward. */
    int dereference(int at) {
        long offset = readUnsigned(at, Integer.BYTES);
        if (offset == 0 || offset > end - at) {
            throw new MalformedDocumentException("invalid offset", at);
        }
        return at + (int) offset;
    }

    /** Returns the position of a field of a table, or {@link #ABSENT}. */
    int field(int table, int fieldIndex) {
        long vtableIndex = table - (long) (int) readUnsigned(table, Integer.BYTES);
        if (vtableIndex < start || vtableIndex > end) {
            throw new MalformedDocumentException("vtable offset out of bounds", table);
        }
        int vtable = (int) vtableIndex;
        int entry = Short.BYTES * (2 + fieldIndex);
        if (entry + Short.BYTES > readUnsigned(vtable, Short.BYTES)) {
            return ABSENT;
        }
        int fieldOffset = (int) readUnsigned(vtable + entry, Short.BYTES);
        return fieldOffset == 0 ? ABSENT : table + fieldOffset;
    }

    /** Reads a little-endian unsigned integer of {@code size} bytes. */
    long readUnsigned(int at, int size) {
        if (at < start || size > end - at) {
            throw new MalformedDocumentException("read out of bounds", at);
        }
        long number = 0;
        for (int i = size - 1; i >= 0; i--) {
            number = number << Byte.SIZE | (data[at + i] & 0xff);
        }
        return number;
    }

    /**
     * Returns the element count of the vector at the index. The elements start {@link
     * Integer#BYTES} bytes later.
     *
     * @param size the element size in bytes
     */
    int vectorLength(int vector, int size) {
        long count = readUnsigned(vector, Integer.BYTES);
        if (count > (end - vector - Integer.BYTES) / size) {
            throw new MalformedDocumentException(
                    "vector extends past the end of the buffer", vector);
        }
        return (int) count;
    }

    void copyKey(int at, ValueWriter writer) {
        int text = dereference(at);
        writer.writeKey(data, text + Integer.BYTES, length(text, writer));
    }

    void copyText(int at, ValueWriter writer) {
        int text = dereference(at);
        writer.writeString(data, text + Integer.BYTES, length(text, writer));
    }

    private int length(int text, ValueWriter writer) {
        int length = vectorLength(text, 1);
        checkHeadSize(writer, length);
        int from = text + Integer.BYTES;
        int invalid = Utf8.firstInvalid(data, from, from + length);
        if (invalid >= 0) {
            throw new MalformedDocumentException("invalid UTF-8", invalid);
        }
        return length;
    }

    /**
     * Checks that the message head stays within its size limit if the given number of bytes is
     * added.
     */
    static void checkHeadSize(ValueWriter writer, int additionalBytes) {
        if (additionalBytes > MessageCodec.MAX_DICT_BYTES - writer.length()) {
            throw new MalformedDocumentException(
                    "message has more than "
                            + MessageCodec.MAX_DICT_BYTES
                            + " bytes before the payload",
                    0);
        }
    }

    /** Returns the byte vector referenced at the index, or an empty slice for {@link #ABSENT}. */
    ByteSlice bytes(int at) {
        if (at == ABSENT) {
            return ByteSlice.EMPTY;
        }
        int vector = dereference(at);
        return new ByteSlice(data, vector + Integer.BYTES, vectorLength(vector, 1));
    }
}
