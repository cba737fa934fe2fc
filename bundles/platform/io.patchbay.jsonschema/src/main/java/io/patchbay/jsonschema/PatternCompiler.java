package io.patchbay.jsonschema;

import java.util.HashMap;
import java.util.Map;

/** Compiles each pattern of a document once, and limits their total size. Thread-safe. */
final class PatternCompiler {
    private final Map<String, SchemaPattern> compiled = new HashMap<>();
    private final SchemaBudget budget;

    PatternCompiler(long limitBytes) {
        budget = new SchemaBudget("the compiled patterns", limitBytes);
    }

    /**
     * @throws InvalidSchemaException if the pattern cannot be enforced or exceeds the limit
     */
    synchronized SchemaPattern compile(String source, String location) {
        SchemaPattern pattern = compiled.get(source);
        if (pattern == null) {
            try {
                pattern = SchemaPattern.compile(source);
            } catch (IllegalArgumentException e) {
                throw new InvalidSchemaException(
                        location, "'" + source + "' cannot be enforced: " + e.getMessage());
            }
            budget.charge(pattern.estimatedBytes(), location);
            compiled.put(source, pattern);
        }
        return pattern;
    }
}
