package io.patchbay.api.schema;

import org.osgi.annotation.versioning.ProviderType;

import java.util.Map;
import java.util.Set;

/**
 * An OSGi service that compiles JSON Schemas of the drafts 4, 6, 7, 2019-09 and 2020-12. A schema
 * without {@code $schema} is of draft 2020-12, and may also have the tuples and {@code
 * dependencies} of draft 7. Patterns are those of ECMAScript, and {@code format} is an annotation.
 *
 * <p>Schemas are JSON values, which must not be modified afterwards. Parsing and compiling take
 * milliseconds and must not run on an event loop. The message of each {@link
 * IllegalArgumentException} is a noun phrase for what was expected, with the location of the
 * keyword. Thread-safe.
 */
@ProviderType
public interface SchemaCompiler {
    /**
     * Parses and compiles a schema.
     *
     * @throws IllegalArgumentException if the schema is invalid or cannot be enforced
     */
    JsonSchema compile(Map<String, ?> schema);

    /**
     * Creates a parser for the schemas of one document.
     *
     * @param definitions schemas by name, to which the others can refer as {@code #/$defs/NAME} or
     *     by their {@code $id}
     * @param uncheckedPatterns the values of {@code pattern} that are not enforced
     */
    Parser newParser(Map<String, ?> definitions, Set<String> uncheckedPatterns);

    /** Parses schemas that share definitions. Not thread-safe. */
    @ProviderType
    interface Parser {
        /**
         * Checks a schema, except for its patterns, and normalizes it.
         *
         * @throws IllegalArgumentException if the schema is invalid, refers to another document, or
         *     has an assertion that would be ignored
         */
        ParsedSchema parse(Map<String, ?> schema);
    }
}
