package io.patchbay.bridge.avro;

import static io.patchbay.bridge.schema.ScalarMapping.require;

import io.patchbay.api.bridge.InvalidDataException;
import io.patchbay.bridge.schema.DataLimits;
import io.patchbay.bridge.schema.ScalarMapping;

import org.apache.avro.AvroRuntimeException;
import org.apache.avro.JsonProperties;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.EncoderFactory;
import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Encodes one WAMP value as an Avro datum. */
final class AvroWriter {
    /** Limits backtracking, which is exponential in the depth of nested ambiguous unions. */
    private static final int MAX_DISCARDED_VALUES = 1_000_000;

    private final Buffer buffer = new Buffer();
    private final BinaryEncoder out = EncoderFactory.get().directBinaryEncoder(buffer, null);
    private final Unions unions;
    private long writtenValues;
    private long discardedValues;

    private static final class Buffer extends ByteArrayOutputStream {
        synchronized void truncate(int size) {
            count = size;
        }
    }

    AvroWriter(Unions unions) {
        this.unions = unions;
    }

    byte[] encode(Schema schema, Object value) throws InvalidDataException {
        try {
            write(schema, value, 0);
            return buffer.toByteArray();
        } catch (IOException | AvroRuntimeException e) {
            throw new InvalidDataException("failed to encode the Avro datum: " + e.getMessage());
        }
    }

    private void write(Schema schema, @Nullable Object original, int depth)
            throws IOException, InvalidDataException {
        writtenValues++;
        Object value = LogicalValues.toRaw(schema, original);
        switch (schema.getType()) {
            case NULL -> {
                if (value != null) {
                    throw ScalarMapping.mismatch("null", value);
                }
            }
            case BOOLEAN -> out.writeBoolean(require(Boolean.class, value));
            case INT -> out.writeInt((int) ScalarMapping.toSigned(value, Integer.SIZE));
            case LONG -> out.writeLong(ScalarMapping.toSigned(value, Long.SIZE));
            case FLOAT -> out.writeFloat(ScalarMapping.toFloat(value));
            case DOUBLE -> out.writeDouble(ScalarMapping.toDouble(value));
            case STRING -> out.writeString(require(String.class, value));
            case BYTES -> out.writeBytes(require(byte[].class, value));
            case FIXED -> writeFixed(schema, require(byte[].class, value));
            case ENUM -> writeEnum(schema, require(String.class, value));
            case ARRAY -> writeArray(schema, require(List.class, value), DataLimits.enter(depth));
            case MAP -> writeMap(schema, require(Map.class, value), DataLimits.enter(depth));
            case RECORD -> writeRecord(schema, require(Map.class, value), DataLimits.enter(depth));
            case UNION -> writeUnion(schema, value, depth);
        }
    }

    private void writeFixed(Schema schema, byte[] bytes) throws IOException, InvalidDataException {
        if (bytes.length != schema.getFixedSize()) {
            throw new InvalidDataException("expected " + schema.getFixedSize() + " bytes");
        }
        out.writeFixed(bytes);
    }

    private void writeEnum(Schema schema, String symbol) throws IOException, InvalidDataException {
        if (!schema.hasEnumSymbol(symbol)) {
            throw new InvalidDataException("expected a symbol of " + schema.getFullName());
        }
        out.writeEnum(schema.getEnumOrdinal(symbol));
    }

    private void writeArray(Schema schema, List<?> items, int depth)
            throws IOException, InvalidDataException {
        out.writeArrayStart();
        out.setItemCount(items.size());
        int index = 0;
        for (Object item : items) {
            out.startItem();
            try {
                write(schema.getElementType(), item, depth);
            } catch (InvalidDataException e) {
                throw e.within(index);
            }
            index++;
        }
        out.writeArrayEnd();
    }

    private void writeMap(Schema schema, Map<?, ?> map, int depth)
            throws IOException, InvalidDataException {
        out.writeMapStart();
        out.setItemCount(map.size());
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            out.startItem();
            out.writeString(entry.getKey().toString());
            write(schema.getValueType(), entry.getValue(), depth);
        }
        out.writeMapEnd();
    }

    private void writeRecord(Schema schema, Map<?, ?> fields, int depth)
            throws IOException, InvalidDataException {
        for (Object name : fields.keySet()) {
            if (schema.getField(name.toString()) == null) {
                throw ScalarMapping.unknownField(name, schema.getFullName());
            }
        }
        for (Schema.Field field : schema.getFields()) {
            try {
                if (fields.containsKey(field.name())) {
                    write(field.schema(), fields.get(field.name()), depth);
                } else {
                    writeAbsent(field, depth);
                }
            } catch (InvalidDataException e) {
                throw e.within(field.name());
            }
        }
    }

    private void writeAbsent(Schema.Field field, int depth)
            throws IOException, InvalidDataException {
        boolean isNullable = field.schema().isNullable();
        if (field.hasDefaultValue()
                && !(isNullable && JsonProperties.NULL_VALUE.equals(field.defaultVal()))) {
            Object defaultValue = GenericData.get().getDefaultValue(field);
            new GenericDatumWriter<>(field.schema()).write(defaultValue, out);
        } else if (isNullable) {
            write(field.schema(), null, depth);
        } else {
            throw new InvalidDataException("the field is required");
        }
    }

    /** Writes the branch that the value names, or else the first branch that accepts it. */
    private void writeUnion(Schema union, @Nullable Object value, int depth)
            throws IOException, InvalidDataException {
        if (value instanceof Map<?, ?> map && map.size() == 1) {
            Map.Entry<?, ?> entry = map.entrySet().iterator().next();
            Integer index = union.getIndexNamed(entry.getKey().toString());
            if (index != null
                    && unions.isWrapped(union, union.getTypes().get(index), entry.getValue())) {
                out.writeIndex(index);
                write(union.getTypes().get(index), entry.getValue(), DataLimits.enter(depth));
                return;
            }
        }
        InvalidDataException failure = null;
        int start = buffer.size();
        for (Schema branch : unions.candidates(union, value)) {
            long valuesBefore = writtenValues;
            try {
                out.writeIndex(union.getIndexNamed(branch.getFullName()));
                write(branch, value, depth);
                return;
            } catch (InvalidDataException e) {
                failure = failure == null ? e : failure;
                buffer.truncate(start);
                discardedValues += writtenValues - valuesBefore;
                writtenValues = valuesBefore;
            }
            if (discardedValues > MAX_DISCARDED_VALUES) {
                throw new InvalidDataException("too many union branches tried; name the branch");
            }
        }
        throw failure == null ? ScalarMapping.mismatch("null", value) : failure;
    }
}
