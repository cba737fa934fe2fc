package io.patchbay.serializer.flatbuffers;

import static io.patchbay.serializer.flatbuffers.TableReader.ABSENT;

import io.patchbay.wamp.format.MalformedDocumentException;
import io.patchbay.wamp.format.ValueWriter;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A FlatBuffers field type and its mapping to WAMP values. */
interface FieldType {
    /**
     * Returns the inline size in bytes. Variable-length values are stored out of line and occupy
     * only an offset.
     */
    int size();

    /**
     * Returns the value of a required message element whose field is absent, or {@code null} if the
     * field must be present.
     */
    default @Nullable Object defaultValue() {
        return null;
    }

    /** Returns whether this type can represent the value. */
    boolean accepts(Object value);

    void read(TableReader reader, int at, ValueWriter writer);

    /** Returns whether a present field holds a value other than "unset". */
    default boolean isSet(TableReader reader, int at) {
        return true;
    }

    /** Writes a value that this type {@linkplain #accepts accepts}. */
    void write(TableWriter writer, int at, Object value);

    /**
     * An unsigned integer.
     *
     * @param size the width in bytes
     */
    record Unsigned(int size) implements FieldType {
        @Override
        public Object defaultValue() {
            return 0L;
        }

        @Override
        public boolean accepts(Object value) {
            return value instanceof Long number
                    && number >= 0
                    && (size == Long.BYTES || (number >>> (Byte.SIZE * size)) == 0);
        }

        @Override
        public void read(TableReader reader, int at, ValueWriter writer) {
            long number = reader.readUnsigned(at, size);
            if (number < 0) {
                throw new MalformedDocumentException("integer exceeds 2^63 - 1", at);
            }
            writer.writeLong(number);
        }

        @Override
        public void write(TableWriter writer, int at, Object value) {
            writer.putUnsigned(at, size, (long) value);
        }
    }

    /** A boolean. */
    record Bool() implements FieldType {
        @Override
        public int size() {
            return 1;
        }

        @Override
        public boolean accepts(Object value) {
            return value instanceof Boolean;
        }

        @Override
        public void read(TableReader reader, int at, ValueWriter writer) {
            writer.writeBoolean(reader.readUnsigned(at, 1) != 0);
        }

        @Override
        public void write(TableWriter writer, int at, Object value) {
            writer.putUnsigned(at, 1, (boolean) value ? 1 : 0);
        }
    }

    /**
     * A string encoded as an enum ordinal.
     *
     * @param names the names by ordinal; the empty string means "unset"
     * @param fallback the ordinal for unknown names, or -1 for none
     */
    record Enumeration(List<String> names, int fallback) implements FieldType {
        Enumeration(String... names) {
            this(List.of(names), -1);
        }

        @Override
        public int size() {
            return 1;
        }

        @Override
        public Object defaultValue() {
            return names.getFirst();
        }

        @Override
        public boolean accepts(Object value) {
            return value instanceof String name && number(name) >= 0;
        }

        private int number(String name) {
            int number = names.indexOf(name);
            return number < 0 ? fallback : number;
        }

        @Override
        public boolean isSet(TableReader reader, int at) {
            return !name(reader, at).isEmpty();
        }

        @Override
        public void read(TableReader reader, int at, ValueWriter writer) {
            writer.write(name(reader, at));
        }

        private String name(TableReader reader, int at) {
            int number = (int) reader.readUnsigned(at, 1);
            if (number >= names.size()) {
                throw new MalformedDocumentException("unknown enum value " + number, at);
            }
            return names.get(number);
        }

        @Override
        public void write(TableWriter writer, int at, Object value) {
            writer.putUnsigned(at, 1, number((String) value));
        }
    }

    /** A type stored out of line and referenced by an offset. */
    interface Reference extends FieldType {
        @Override
        default int size() {
            return Integer.BYTES;
        }
    }

    /** A string. */
    record Text() implements Reference {
        @Override
        public boolean accepts(Object value) {
            return value instanceof String;
        }

        @Override
        public void read(TableReader reader, int at, ValueWriter writer) {
            reader.copyText(at, writer);
        }

        @Override
        public void write(TableWriter writer, int at, Object value) {
            writer.writeString(at, (String) value);
        }
    }

    /** A byte vector, used for application payloads and never for options. */
    record Bytes() implements Reference {
        @Override
        public boolean accepts(Object value) {
            return value instanceof ByteSlice;
        }

        @Override
        public void read(TableReader reader, int at, ValueWriter writer) {
            ByteSlice bytes = reader.bytes(at);
            writer.writeBinary(bytes.data(), bytes.offset(), bytes.length());
        }

        @Override
        public void write(TableWriter writer, int at, Object value) {
            writer.writeBytes(at, (ByteSlice) value);
        }
    }

    /** A list. Elements that the element type cannot represent are omitted on writing. */
    record Vector(FieldType element) implements Reference {
        @Override
        public boolean accepts(Object value) {
            return value instanceof List;
        }

        @Override
        public void read(TableReader reader, int at, ValueWriter writer) {
            int vector = reader.dereference(at);
            int count = reader.vectorLength(vector, element.size());
            writer.beginList(count);
            for (int i = 0; i < count; i++) {
                TableReader.checkHeadSize(writer, 1);
                element.read(reader, vector + Integer.BYTES + i * element.size(), writer);
            }
            writer.endList();
        }

        @Override
        public void write(TableWriter writer, int at, Object value) {
            List<?> list = ((List<?>) value).stream().filter(element::accepts).toList();
            int first = writer.allocateVector(at, list.size(), element.size());
            for (int i = 0; i < list.size(); i++) {
                element.write(writer, first + i * element.size(), list.get(i));
            }
        }
    }

    /** A dictionary whose keys are the fields of a table. */
    record Table(TableSchema schema) implements Reference {
        @Override
        public boolean accepts(Object value) {
            return value instanceof Map;
        }

        @Override
        public void read(TableReader reader, int at, ValueWriter writer) {
            writer.beginMap(-1);
            readFields(reader, reader.dereference(at), writer);
            writer.endMap();
        }

        private void readFields(TableReader reader, int table, ValueWriter writer) {
            List<TableSchema.Field> fields = schema.fields();
            for (int i = 0; i < fields.size(); i++) {
                int field = reader.field(table, i);
                if (field != ABSENT) {
                    writer.writeKey(fields.get(i).name());
                    fields.get(i).type().read(reader, field, writer);
                }
            }
        }

        @Override
        public void write(TableWriter writer, int at, Object value) {
            writer.writeTable(at, schema, (Map<?, ?>) value);
        }
    }

    /** A WAMP role: a table of features, mapped to {@code {features: {...}}}. */
    record Role(Table features) implements Reference {
        static final String FEATURES = "features";

        @Override
        public boolean accepts(Object value) {
            return value instanceof Map;
        }

        @Override
        public void read(TableReader reader, int at, ValueWriter writer) {
            writer.beginMap(1);
            writer.writeKey(FEATURES);
            features.read(reader, at, writer);
            writer.endMap();
        }

        @Override
        public void write(TableWriter writer, int at, Object value) {
            features.write(
                    writer,
                    at,
                    ((Map<?, ?>) value).get(FEATURES) instanceof Map<?, ?> map ? map : Map.of());
        }
    }

    /**
     * A dictionary of strings. The schema defines only a single entry; further entries are stored
     * in an extra vector field, which readers of the original schema ignore.
     */
    record StringMap() implements Reference {
        private static final String KEY = "key";
        private static final String VALUE = "value";
        private static final String MORE = "more";
        private static final TableSchema ENTRY = TableSchema.EMPTY.with(new Text(), KEY, VALUE);
        private static final TableSchema FIRST = ENTRY.with(new Vector(new Table(ENTRY)), MORE);

        @Override
        public Object defaultValue() {
            return Map.of();
        }

        @Override
        public boolean accepts(Object value) {
            return value instanceof Map<?, ?> map
                    && map.values().stream().anyMatch(StringMap::isScalar);
        }

        private static boolean isScalar(@Nullable Object value) {
            return value == null
                    || value instanceof String
                    || value instanceof Number
                    || value instanceof Boolean;
        }

        @Override
        public void read(TableReader reader, int at, ValueWriter writer) {
            int first = reader.dereference(at);
            writer.beginMap(-1);
            readEntry(reader, first, writer);
            int more = reader.field(first, FIRST.indexOf(MORE));
            if (more != ABSENT) {
                int vector = reader.dereference(more);
                int count = reader.vectorLength(vector, Integer.BYTES);
                for (int i = 1; i <= count; i++) {
                    readEntry(reader, reader.dereference(vector + i * Integer.BYTES), writer);
                }
            }
            writer.endMap();
        }

        private static void readEntry(TableReader reader, int entry, ValueWriter writer) {
            int key = reader.field(entry, ENTRY.indexOf(KEY));
            if (key == ABSENT) {
                throw new MalformedDocumentException("map entry without a key", entry);
            }
            reader.copyKey(key, writer);
            int value = reader.field(entry, ENTRY.indexOf(VALUE));
            if (value == ABSENT) {
                writer.writeNull();
            } else {
                reader.copyText(value, writer);
            }
        }

        @Override
        public void write(TableWriter writer, int at, Object value) {
            var entries = new ArrayList<Map<String, Object>>();
            for (Map.Entry<?, ?> mapEntry : ((Map<?, ?>) value).entrySet()) {
                if (isScalar(mapEntry.getValue())) {
                    entries.add(entry(mapEntry.getKey(), mapEntry.getValue()));
                }
            }
            var first = new HashMap<>(entries.getFirst());
            if (entries.size() > 1) {
                first.put(MORE, entries.subList(1, entries.size()));
            }
            writer.writeTable(at, FIRST, first);
        }

        private static Map<String, Object> entry(Object key, @Nullable Object value) {
            return value == null ? Map.of(KEY, key) : Map.of(KEY, key, VALUE, value.toString());
        }
    }
}
