package io.patchbay.serializer.flatbuffers;

import com.google.flatbuffers.Table;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Reads table fields by index with the official FlatBuffers library. */
final class OfficialTable extends Table {
    private OfficialTable(int at, ByteBuffer buffer) {
        __reset(at, buffer);
    }

    static OfficialTable root(byte[] bytes) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        return new OfficialTable(buffer.getInt(0), buffer);
    }

    /** Returns the position of a field, or 0 if it is absent. */
    private int fieldPosition(int field) {
        int offset = __offset(Short.BYTES * (2 + field));
        return offset == 0 ? 0 : offset + bb_pos;
    }

    OfficialTable table(int field) {
        return new OfficialTable(__indirect(fieldPosition(field)), bb);
    }

    long number(int field) {
        return bb.getLong(fieldPosition(field));
    }

    boolean flag(int field) {
        return bb.get(fieldPosition(field)) != 0;
    }

    @Nullable String text(int field) {
        return fieldPosition(field) == 0 ? null : __string(fieldPosition(field));
    }

    byte[] bytes(int field) {
        int offset = fieldPosition(field) - bb_pos;
        byte[] bytes = new byte[__vector_len(offset)];
        bb.get(__vector(offset), bytes);
        return bytes;
    }
}
