package io.patchbay.bridge.avro;

import io.patchbay.api.bridge.InvalidDataException;
import io.patchbay.bridge.schema.DataLimits;
import io.patchbay.bridge.schema.ScalarMapping;
import io.patchbay.wamp.format.DecodeBudget;

import org.apache.avro.Resolver;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * Decodes one datum to a WAMP value. It replaces Avro's {@code GenericDatumReader}, whose limits
 * are JVM-wide and do not depend on the length of the input. Avro's {@link Resolver} decides how
 * the writer's schema maps to the reader's.
 */
final class AvroReader {
    private final BinaryDecoder in;
    private final DecodeBudget budget;
    private final ScalarMapping scalars;
    private final Unions unions;

    @FunctionalInterface
    private interface ValueReader {
        @Nullable Object read(int depth) throws IOException, InvalidDataException;
    }

    AvroReader(byte[] data, int offset, ScalarMapping scalars, DecodeBudget budget) {
        this.in = DecoderFactory.get().binaryDecoder(data, offset, data.length - offset, null);
        this.budget = budget;
        this.scalars = scalars;
        this.unions = new Unions(scalars);
    }

    /** Decodes a datum in the shape of the schema with which it was written. */
    @Nullable Object decode(Schema writer) throws InvalidDataException {
        return decode(depth -> read(writer, depth));
    }

    /** Decodes a datum in the shape of the reader's schema. */
    @Nullable Object decode(Resolver.Action resolution) throws InvalidDataException {
        return decode(depth -> read(resolution, depth));
    }

    private @Nullable Object decode(ValueReader datum) throws InvalidDataException {
        try {
            Object value = datum.read(0);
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
        return switch (schema.getType()) {
            case UNION -> {
                Schema branch = select(schema.getTypes(), in.readIndex());
                yield readBranch(schema, branch, inner -> read(branch, inner), depth);
            }
            case RECORD -> charge(readRecord(schema, DataLimits.enter(depth)));
            case ARRAY -> readArray(inner -> read(schema.getElementType(), inner), depth);
            case MAP -> readMap(inner -> read(schema.getValueType(), inner), depth);
            case ENUM -> charge(select(schema.getEnumSymbols(), in.readEnum()));
            default -> charge(readScalar(schema, schema));
        };
    }

    private @Nullable Object read(Resolver.Action action, int depth)
            throws IOException, InvalidDataException {
        return switch (action) {
            case Resolver.WriterUnion union -> {
                Resolver.Action branch = select(Arrays.asList(union.actions), in.readIndex());
                // Unless the unions are equivalent, the action selects the reader's branch itself.
                yield union.unionEquiv
                        ? readBranch(union.reader, branch, depth)
                        : read(branch, depth);
            }
            case Resolver.ReaderUnion union -> readBranch(union.reader, union.actualAction, depth);
            case Resolver.RecordAdjust record ->
                    charge(readRecord(record, DataLimits.enter(depth)));
            case Resolver.Container array when array.writer.getType() == Schema.Type.ARRAY ->
                    readArray(inner -> read(array.elementAction, inner), depth);
            case Resolver.Container map -> readMap(inner -> read(map.elementAction, inner), depth);
            case Resolver.EnumAdjust symbols -> charge(readEnum(symbols));
            case Resolver.Skip field -> read(field.writer, depth);
            case Resolver.ErrorAction error -> throw incompatible(error.toString());
            default -> charge(readScalar(action.writer, action.reader));
        };
    }

    private @Nullable Object charge(@Nullable Object value) {
        budget.chargeValue(value);
        return value;
    }

    private static InvalidDataException incompatible(String reason) {
        return new InvalidDataException("the data does not fit the reader schema: " + reason);
    }

    private @Nullable Object readScalar(Schema writer, Schema reader)
            throws IOException, InvalidDataException {
        // Only the writer's schema knows the scale of a decimal and the unit of a time.
        Schema meaning =
                LogicalValues.isText(writer) && LogicalValues.isText(reader) ? writer : reader;
        return switch (writer.getType()) {
            case BOOLEAN -> in.readBoolean();
            case INT -> fromInteger(meaning, in.readInt());
            case LONG -> fromInteger(meaning, in.readLong());
            case FLOAT -> ScalarMapping.fromFloat(in.readFloat());
            case DOUBLE -> ScalarMapping.fromDouble(in.readDouble());
            case STRING, BYTES -> fromBytes(meaning, readBytes(in.readLong()));
            case FIXED -> fromBytes(meaning, readBytes(writer.getFixedSize()));
            default -> null;
        };
    }

    private Object fromInteger(Schema schema, long raw) throws InvalidDataException {
        return switch (schema.getType()) {
            case FLOAT -> ScalarMapping.fromFloat((float) raw);
            case DOUBLE -> ScalarMapping.fromDouble((double) raw);
            default -> LogicalValues.fromInteger(schema, raw, scalars);
        };
    }

    private static Object fromBytes(Schema schema, byte[] raw) throws InvalidDataException {
        return schema.getType() == Schema.Type.STRING
                ? ScalarMapping.fromUtf8(ByteBuffer.wrap(raw))
                : LogicalValues.fromBytes(schema, raw);
    }

    private String readEnum(Resolver.EnumAdjust symbols) throws IOException, InvalidDataException {
        int index = in.readEnum();
        String written = select(symbols.writer.getEnumSymbols(), index);
        if (symbols.adjustments[index] < 0) {
            throw incompatible("it has neither the symbol " + written + " nor a default");
        }
        return symbols.reader.getEnumSymbols().get(symbols.adjustments[index]);
    }

    private @Nullable Object readBranch(Schema union, Resolver.Action branch, int depth)
            throws IOException, InvalidDataException {
        return readBranch(union, branch.reader, inner -> read(branch, inner), depth);
    }

    private @Nullable Object readBranch(Schema union, Schema branch, ValueReader reader, int depth)
            throws IOException, InvalidDataException {
        if (branch.getType() == Schema.Type.NULL) {
            return reader.read(depth);
        }
        Object value = reader.read(unions.isAmbiguous(union) ? DataLimits.enter(depth) : depth);
        return unions.isWrapped(union, branch, value)
                ? charge(Collections.singletonMap(branch.getFullName(), value))
                : value;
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

    private @Nullable Object readArray(ValueReader items, int depth)
            throws IOException, InvalidDataException {
        int inner = DataLimits.enter(depth);
        var list = new ArrayList<@Nullable Object>();
        for (long count = in.readArrayStart(); count != 0; count = in.arrayNext()) {
            for (long i = 0; i < count; i++) {
                list.add(items.read(inner));
            }
        }
        return charge(list);
    }

    private @Nullable Object readMap(ValueReader values, int depth)
            throws IOException, InvalidDataException {
        int inner = DataLimits.enter(depth);
        var map = new LinkedHashMap<String, @Nullable Object>();
        for (long count = in.readMapStart(); count != 0; count = in.mapNext()) {
            for (long i = 0; i < count; i++) {
                String key = readString();
                budget.chargeEntry(key);
                map.put(key, values.read(inner));
            }
        }
        return charge(map);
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

    /** Returns the fields of the reader's schema, in its order. */
    private Object readRecord(Resolver.RecordAdjust record, int depth)
            throws IOException, InvalidDataException {
        var fields = new LinkedHashMap<String, @Nullable Object>();
        for (Schema.Field field : record.reader.getFields()) {
            budget.chargeEntry(field.name());
            fields.put(field.name(), null);
        }
        for (Schema.Field field : record.writer.getFields()) {
            try {
                Object value = read(record.fieldActions[field.pos()], depth);
                fields.replace(field.name(), value);
            } catch (InvalidDataException e) {
                throw e.within(field.name());
            }
        }
        for (int i = 0; i < record.defaults.length; i++) {
            Schema.Field field = record.readerOrder[record.firstDefault + i];
            fields.put(field.name(), fromDefault(field.schema(), record.defaults[i], depth));
        }
        return fields;
    }

    /** Converts through the binary encoding, so that a default has the shape of a written value. */
    private @Nullable Object fromDefault(Schema schema, @Nullable Object value, int depth)
            throws IOException, InvalidDataException {
        var encoded = new ByteArrayOutputStream();
        new GenericDatumWriter<>(schema)
                .write(value, EncoderFactory.get().directBinaryEncoder(encoded, null));
        return new AvroReader(encoded.toByteArray(), 0, scalars, budget).read(schema, depth);
    }
}
