package io.patchbay.serializer.flatbuffers;

import io.patchbay.wamp.format.ByteSink;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Writes FlatBuffers tables front to back, each followed by the data that it references. Every
 * scalar is aligned to its size, as the format requires.
 */
final class TableWriter {
    private static final int MAX_ALIGNMENT = Long.BYTES;

    private final ByteSink out = new ByteSink();

    /** Resets the buffer and writes the root table. */
    void writeRoot(TableSchema schema, Map<?, ?> values) {
        out.reset();
        extend(Integer.BYTES);
        writeTable(0, schema, values);
    }

    byte[] buffer() {
        return out.array();
    }

    int length() {
        return out.length();
    }

    /**
     * Writes a table.
     *
     * @param referenceIndex the position of the offset that will point to the table
     * @param values the values by field name; those that the schema cannot represent are ignored
     */
    void writeTable(int referenceIndex, TableSchema schema, Map<?, ?> values) {
        List<TableSchema.Field> fields = schema.fields();
        int[] fieldOffsets = new int[fields.size()];
        int length = Integer.BYTES;
        int vtableEntries = 0;
        for (int i = 0; i < fieldOffsets.length; i++) {
            FieldType type = fields.get(i).type();
            Object value = values.get(fields.get(i).name());
            if (value != null && type.accepts(value)) {
                fieldOffsets[i] = roundUp(length, type.size());
                length = fieldOffsets[i] + type.size();
                vtableEntries = i + 1;
            }
        }
        int table = allocateTable(Arrays.copyOf(fieldOffsets, vtableEntries), length);
        putUnsigned(referenceIndex, Integer.BYTES, table - referenceIndex);
        for (int i = 0; i < vtableEntries; i++) {
            if (fieldOffsets[i] != 0) {
                Object value = Objects.requireNonNull(values.get(fields.get(i).name()));
                fields.get(i).type().write(this, table + fieldOffsets[i], value);
            }
        }
    }

    /**
     * Writes a vtable and reserves space for its table after it.
     *
     * @param fieldOffsets the offset of each field in the table, or 0 if it is absent
     * @return the position of the table
     */
    private int allocateTable(int[] fieldOffsets, int length) {
        int vtableLength = Short.BYTES * (2 + fieldOffsets.length);
        align(MAX_ALIGNMENT, vtableLength);
        int vtable = out.length();
        int table = vtable + vtableLength;
        extend(vtableLength + length);
        putUnsigned(vtable, Short.BYTES, vtableLength);
        putUnsigned(vtable + Short.BYTES, Short.BYTES, length);
        for (int i = 0; i < fieldOffsets.length; i++) {
            putUnsigned(vtable + Short.BYTES * (2 + i), Short.BYTES, fieldOffsets[i]);
        }
        putUnsigned(table, Integer.BYTES, vtableLength);
        return table;
    }

    /** Writes a little-endian integer of {@code size} bytes into space that is already reserved. */
    void putUnsigned(int at, int size, long number) {
        byte[] array = out.array();
        for (int i = 0; i < size; i++) {
            array[at + i] = (byte) (number >>> (Byte.SIZE * i));
        }
    }

    /**
     * Reserves space for a vector and writes its length.
     *
     * @param referenceIndex the position of the offset that will point to the vector
     * @return the position of the first element
     */
    int allocateVector(int referenceIndex, int count, int size) {
        align(Math.max(size, Integer.BYTES), Integer.BYTES);
        int vector = out.length();
        putUnsigned(referenceIndex, Integer.BYTES, vector - referenceIndex);
        extend(Integer.BYTES + count * size);
        putUnsigned(vector, Integer.BYTES, count);
        return vector + Integer.BYTES;
    }

    void writeString(int referenceIndex, String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        writeBytes(referenceIndex, new ByteSlice(utf8, 0, utf8.length));
        extend(1);
    }

    void writeBytes(int referenceIndex, ByteSlice bytes) {
        int at = allocateVector(referenceIndex, bytes.length(), 1);
        bytes.copyTo(out.array(), at);
    }

    /**
     * Adds padding so that the data after a prefix of the given length is aligned to {@code size}.
     */
    private void align(int size, int prefixBytes) {
        int end = out.length() + prefixBytes;
        extend(roundUp(end, size) - end);
    }

    private static int roundUp(int value, int size) {
        return (value + size - 1) & -size;
    }

    /** Appends zero bytes. */
    private void extend(int count) {
        int start = out.length();
        Arrays.fill(out.ensureWritable(count), start, start + count, (byte) 0);
        out.length(start + count);
    }
}
