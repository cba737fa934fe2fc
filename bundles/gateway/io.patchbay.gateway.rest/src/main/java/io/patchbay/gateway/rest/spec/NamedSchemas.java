package io.patchbay.gateway.rest.spec;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.jsonschema.CompiledSchema;

import java.util.Map;
import java.util.Optional;

/**
 * The {@code schemas} of an API version, which are compiled once for all its operations. They refer
 * to each other as {@code #/$defs/NAME}. A body or parameter uses one through a schema that
 * consists only of such a reference. Immutable.
 */
public final class NamedSchemas {
    /** The start of a reference to a named schema. */
    public static final String PREFIX = "#/$defs/";

    private final Map<String, Object> definitions;
    private final CompiledSchema compiled;

    NamedSchemas(ConfigReader node) {
        Map<String, Object> sources = node.asMap();
        for (String name : sources.keySet()) {
            if (!name.matches("[A-Za-z0-9._-]+")) {
                throw node.invalid(name, "a name of letters, digits, '.', '_' and '-'");
            }
        }
        try {
            compiled = CompiledSchema.of(Map.of("$defs", sources));
        } catch (IllegalArgumentException e) {
            throw node.invalid("each to be " + e.getMessage());
        }
        definitions = ConfigReader.of("schemas", compiled.normalized()).get("$defs").asMap();
    }

    /** Returns the normalized schemas, and the parts of them that are referred to, by name. */
    public Map<String, Object> definitions() {
        return definitions;
    }

    /** Returns the name that a schema refers to, if it consists only of that reference. */
    public Optional<String> referencedName(Object schema) {
        return schema instanceof Map<?, ?> fields
                        && fields.size() == 1
                        && fields.get("$ref") instanceof String reference
                        && reference.startsWith(PREFIX)
                ? Optional.of(reference.substring(PREFIX.length())).filter(definitions::containsKey)
                : Optional.empty();
    }

    /**
     * Compiles the schema of a body or parameter.
     *
     * @throws IllegalArgumentException if it is invalid
     */
    CompiledSchema compile(Object schema) {
        return referencedName(schema)
                .map(compiled::definition)
                .orElseGet(() -> CompiledSchema.of(schema));
    }

    /**
     * Returns the schema of a body or parameter as {@link CompiledSchema#normalized}, unless it
     * only refers to a named one.
     *
     * @throws IllegalArgumentException if it is invalid
     */
    public Object normalize(Object schema) {
        return referencedName(schema).isPresent() ? schema : CompiledSchema.of(schema).normalized();
    }

    /** Returns the type conversions for the normalized schema of a form or parameter. */
    public SchemaTypes types(Object schema) {
        return SchemaTypes.of(
                schema,
                schema instanceof Map<?, ?> root && root.get("$defs") instanceof Map<?, ?> own
                        ? own
                        : definitions);
    }
}
