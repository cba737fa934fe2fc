package io.patchbay.api.schema;

import org.osgi.annotation.versioning.ProviderType;

import java.util.Map;

/** An OSGi service that compiles JSON Schemas, by default of draft 2020-12. Thread-safe. */
@ProviderType
public interface SchemaCompiler {
    /**
     * Compiles a schema. This takes milliseconds and must not run on an event loop.
     *
     * @param schema JSON values, which must not be modified afterwards
     * @throws IllegalArgumentException if the schema is invalid, refers to another document, or has
     *     a pattern that is not valid RE2 syntax. The message is a noun phrase for what was
     *     expected
     */
    JsonSchema compile(Map<String, ?> schema);
}
