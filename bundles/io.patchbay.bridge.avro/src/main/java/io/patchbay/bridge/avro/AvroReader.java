package io.patchbay.bridge.avro;

import io.patchbay.api.bridge.InvalidDataException;
import io.patchbay.bridge.schema.DataLimits;
import io.patchbay.bridge.schema.ScalarMapping;
import io.patchbay.wamp.format.DecodeBudget;

import org.apache.avro.Schema;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;
import org.jspecify.annotations.Nullable;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Decodes one datum to a WAMP value. It replaces Avro's {@code GenericDatumReader}, whose limits
 * are JVM-wide and do not depend on the length of the input.
 */
final class AvroReader {
    private final BinaryDecoder in;
    private final DecodeBudget budget;
    private final ScalarMapping scalars;
    private final Unions unions;

    AvroReader(byte[] data, int offset, ScalarMapping scalars) {
        this.in = DecoderFactory.get().binaryDecoder(data, offset, data.length - offset, null);
        this.budget = DataLimits.budgetFor(data.length);
        this.scalars = scalars;
        this.unions = new Unions(scalars);
    }

    @Nullable Object decode(Schema schema) throws InvalidDataException {
        try {
            Object value = read(schema, 0);
            if (!in.isEnd()) {
                throw new InvalidDataException("unexpected bytes after the Avro datum");
            }
            return value;
        } catch (EOFException e) {
            throw new InvalidDataException("the Avro datum is truncated");
        } catch (IOException | RuntimeException e) {
            throw new InvalidDataException("invalid Avro datum: " + e.getMessage());
        }
    }

    private @Nullable Object read(Schema schema, int depth)
            throws IOException, InvalidDataException {
        if (schema.isUnion()) {
            return readUnion(schema, depth);
        }
        Object value =
                switch (schema.getType()) {
                    case NULL, UNION -> null;
                    case BOOLEAN -> in.readBoolean();
                    case INT -> LogicalValues.fromInteger(schema, in.readInt(), scalars);
                    case LONG -> LogicalValues.fromInteger(schema, in.readLong(), scalars);
                    case FLOAT -> ScalarMapping.fromFloat(in.readFloat());
                    case DOUBLE -> ScalarMapping.fromDouble(in.readDouble());
                    case STRING -> readString();
                    case BYTES -> LogicalValues.fromBytes(schema, readBytes(in.readLong()));
                    case FIXED -> LogicalValues.fromBytes(schema, readBytes(schema.getFixedSize()));
                    case ENUM -> select(schema.getEnumSymbols(), in.readEnum());
                    case ARRAY -> readArray(schema.getElementType(), DataLimits.enter(depth));
                    case MAP -> readMap(schema.getValueType(), DataLimits.enter(depth));
                    case RECORD -> readRecord(schema, DataLimits.enter(depth));
                };
        budget.chargeValue(value);
        return value;
    }

    private @Nullable Object readUnion(Schema union, int depth)
            throws IOException, InvalidDataException {
        Schema branch = select(union.getTypes(), in.readIndex());
        if (branch.getType() == Schema.Type.NULL || !unions.isAmbiguous(union)) {
            return read(branch, depth);
        }
        Object value = read(branch, DataLimits.enter(depth));
        Map<String, @Nullable Object> wrapped =
                Collections.singletonMap(branch.getFullName(), value);
        budget.chargeValue(wrapped);
        return wrapped;
    }

    private static <T> T select(List<T> choices, int index) throws InvalidDataException {
        if (index < 0 || index >= choices.size()) {
            throw new InvalidDataException("the enum or union index is out of range");
        }
        return choices.get(index);
    }

    private String readString() throws IOException, InvalidDataException {
        return ScalarMapping.fromUtf8(ByteBuffer.wrap(readBytes(in.readLong())));
    }

    private byte[] readBytes(long length) throws IOException, InvalidDataException {
        if (length < 0 || length > in.inputStream().available()) {
            throw new InvalidDataException("the declared length exceeds the remaining data");
        }
        byte[] bytes = new byte[(int) length];
        in.readFixed(bytes);
        return bytes;
    }

    private Object readArray(Schema items, int depth) throws IOException, InvalidDataException {
        var list = new ArrayList<@Nullable Object>();
        for (long count = in.readArrayStart(); count != 0; count = in.arrayNext()) {
            for (long i = 0; i < count; i++) {
                list.add(read(items, depth));
            }
        }
        return list;
    }

    private Object readMap(Schema values, int depth) throws IOException, InvalidDataException {
        var map = new LinkedHashMap<String, @Nullable Object>();
        for (long count = in.readMapStart(); count != 0; count = in.mapNext()) {
            for (long i = 0; i < count; i++) {
                String key = readString();
                budget.chargeEntry(key);
                map.put(key, read(values, depth));
            }
        }
        return map;
    }

    private Object readRecord(Schema record, int depth) throws IOException, InvalidDataException {
        var fields = new LinkedHashMap<String, @Nullable Object>();
        for (Schema.Field field : record.getFields()) {
            budget.chargeEntry(field.name());
            try {
                fields.put(field.name(), read(field.schema(), depth));
            } catch (InvalidDataException e) {
                throw e.within(field.name());
            }
        }
        return fields;
    }
}
