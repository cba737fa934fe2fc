package io.patchbay.serializer.flatbuffers;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/** The fields of a FlatBuffers table, in schema order. */
record TableSchema(List<Field> fields) {
    static final TableSchema EMPTY = new TableSchema(List.of());

    /**
     * A table field.
     *
     * @param defaultValue the value if the field is absent, or {@code null} for none
     */
    record Field(String name, FieldType type, @Nullable Object defaultValue) {}

    /** Returns a copy with additional fields of one type. */
    TableSchema with(FieldType type, String... names) {
        TableSchema schema = this;
        for (String name : names) {
            schema = schema.with(new Field(name, type, null));
        }
        return schema;
    }

    TableSchema with(Field field) {
        var extended = new ArrayList<>(fields);
        extended.add(field);
        return new TableSchema(List.copyOf(extended));
    }

    /** Returns the index of a field, or -1 if there is no such field. */
    int indexOf(String name) {
        for (int i = 0; i < fields.size(); i++) {
            if (fields.get(i).name().equals(name)) {
                return i;
            }
        }
        return -1;
    }
}
