package io.patchbay.bridge.avro;

import io.patchbay.api.bridge.InvalidDataException;
import io.patchbay.bridge.schema.InvalidSchemaException;
import io.patchbay.bridge.schema.ScalarMapping;
import io.patchbay.bridge.schema.SchemaFormat;
import io.patchbay.bridge.schema.SchemaSource;

import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** Compiles Avro schemas. */
record AvroFormat(ScalarMapping scalars) implements SchemaFormat {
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
            return new AvroCodec(
                    schema, scalars, isFramed && schema.getType() == Schema.Type.BYTES);
        } catch (RuntimeException e) {
            throw new InvalidSchemaException("invalid Avro schema: " + e.getMessage());
        }
    }

    /**
     * @param isBareBytes whether the data has no length prefix, which is how Confluent's serializer
     *     writes the schema {@code "bytes"}
     */
    private record AvroCodec(Schema schema, ScalarMapping scalars, boolean isBareBytes)
            implements Codec {
        @Override
        public byte[] encode(Object value) throws InvalidDataException {
            return isBareBytes
                    ? ScalarMapping.require(byte[].class, LogicalValues.toRaw(schema, value))
                    : new AvroWriter(new Unions(scalars)).encode(schema, value);
        }

        @Override
        public @Nullable Object decode(byte[] data, int offset) throws InvalidDataException {
            return isBareBytes
                    ? LogicalValues.fromBytes(schema, Arrays.copyOfRange(data, offset, data.length))
                    : new AvroReader(data, offset, scalars).decode(schema);
        }
    }
}
