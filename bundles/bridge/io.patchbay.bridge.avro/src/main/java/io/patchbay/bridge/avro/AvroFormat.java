package io.patchbay.bridge.avro;

import io.patchbay.api.bridge.InvalidDataException;
import io.patchbay.bridge.schema.DataLimits;
import io.patchbay.bridge.schema.InvalidSchemaException;
import io.patchbay.bridge.schema.ScalarMapping;
import io.patchbay.bridge.schema.SchemaFormat;
import io.patchbay.bridge.schema.SchemaSource;
import io.patchbay.wamp.format.DecodeBudget;

import org.apache.avro.NameValidator;
import org.apache.avro.Resolver;
import org.apache.avro.Schema;
import org.apache.avro.io.BinaryData;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * Compiles Avro schemas.
 *
 * @param reader the schema in whose shape data is decoded, or {@code null} for that of the writer
 */
record AvroFormat(ScalarMapping scalars, @Nullable Schema reader) implements SchemaFormat {
    @Override
    public String registryType() {
        return "AVRO";
    }

    @Override
    public String contentType() {
        return "application/avro";
    }

    @Override
    public SchemaSource read(Path file) throws IOException {
        return new SchemaSource("", Files.readString(file), List.of());
    }

    @Override
    public Codec compile(SchemaSource source, boolean isFramed) throws InvalidSchemaException {
        // Registries hold schemas with names and defaults that only older Avro versions accept.
        var parser = new Schema.Parser(NameValidator.NO_VALIDATION).setValidateDefaults(false);
        try {
            List<SchemaSource> ordered = source.inDependencyOrder();
            ordered.subList(0, ordered.size() - 1).forEach(it -> parser.parse(it.text()));
            Schema schema = parser.parse(source.text());
            Resolver.Action resolution =
                    reader == null
                            ? null
                            : Resolver.resolve(Schema.applyAliases(schema, reader), reader);
            return new AvroCodec(
                    schema, resolution, scalars, isFramed && schema.getType() == Schema.Type.BYTES);
        } catch (RuntimeException e) {
            throw new InvalidSchemaException("invalid Avro schema: " + e.getMessage());
        }
    }

    /**
     * @param isBareBytes whether the data has no length prefix, which is how Confluent's serializer
     *     writes the schema {@code "bytes"}
     */
    private record AvroCodec(
            Schema schema,
            Resolver.@Nullable Action resolution,
            ScalarMapping scalars,
            boolean isBareBytes)
            implements Codec {
        private static final int MAX_LENGTH_BYTES = 5;

        @Override
        public byte[] encode(Object value) throws InvalidDataException {
            return isBareBytes
                    ? ScalarMapping.require(byte[].class, LogicalValues.toRaw(schema, value))
                    : new AvroWriter(new Unions(scalars)).encode(schema, value);
        }

        @Override
        public @Nullable Object decode(byte[] data, int offset, DecodeBudget budget)
                throws InvalidDataException {
            DecodeBudget limited = DataLimits.budgetFor(data.length, budget);
            AvroReader in =
                    isBareBytes
                            ? new AvroReader(withLength(data, offset), 0, scalars, limited)
                            : new AvroReader(data, offset, scalars, limited);
            return resolution == null ? in.decode(schema) : in.decode(resolution);
        }

        private static byte[] withLength(byte[] data, int offset) {
            int length = data.length - offset;
            var prefix = new byte[MAX_LENGTH_BYTES];
            int prefixLength = BinaryData.encodeInt(length, prefix, 0);
            byte[] datum = Arrays.copyOf(prefix, prefixLength + length);
            System.arraycopy(data, offset, datum, prefixLength, length);
            return datum;
        }
    }
}
