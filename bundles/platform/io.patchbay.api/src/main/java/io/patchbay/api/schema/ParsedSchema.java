package io.patchbay.api.schema;

import org.osgi.annotation.versioning.ProviderType;

import java.util.Map;

/** A JSON Schema whose patterns have not been checked yet. Thread-safe. */
@ProviderType
public interface ParsedSchema {
    /**
     * Returns the equivalent schema of draft 2020-12, which must not be modified. It has no {@code
     * $schema}, IDs or anchors, and only its root has {@code $defs}. Each {@code $ref} is {@code #}
     * or {@code #/$defs/NAME}, with a name that needs no escaping. An unchecked {@code pattern} has
     * become the annotation {@code x-unchecked-pattern}.
     */
    Map<String, Object> normalized();

    /**
     * Compiles the normalized schema.
     *
     * @throws IllegalArgumentException if a pattern is invalid or cannot be matched in linear time
     */
    JsonSchema compile();

    /**
     * Compiles the enforced patterns, and returns the approximate heap size in bytes of each by its
     * source. All compiled schemas share equal patterns.
     *
     * @throws IllegalArgumentException as {@link #compile} does
     */
    Map<String, Long> patternSizes();
}
