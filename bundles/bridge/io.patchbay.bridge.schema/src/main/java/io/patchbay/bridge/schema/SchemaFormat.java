package io.patchbay.bridge.schema;

import io.patchbay.api.bridge.InvalidDataException;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;

/** A data format that needs a schema. Used by one thread at a time. */
public interface SchemaFormat {
    /** Returns the registry's {@code schemaType}, such as {@code AVRO}. */
    String registryType();

    /** Returns the media type of encoded data. */
    String contentType();

    /** Reads a schema file and the files that it refers to. */
    SchemaSource read(Path file) throws IOException;

    /**
     * Compiles a schema.
     *
     * @param isFramed whether the data is in the registry's wire format. The codec handles whatever
     *     follows the schema ID, such as Protobuf message indexes
     * @throws InvalidSchemaException if the schema is invalid or does not fit the settings
     */
    Codec compile(SchemaSource schema, boolean isFramed) throws InvalidSchemaException;

    /** Converts between WAMP values and the data of one schema. */
    interface Codec {
        /** Encodes a value. */
        byte[] encode(Object value) throws InvalidDataException;

        /** Decodes the untrusted bytes from the offset to the end of the array. */
        @Nullable Object decode(byte[] data, int offset, DecodeBudget budget)
                throws InvalidDataException;
    }
}
