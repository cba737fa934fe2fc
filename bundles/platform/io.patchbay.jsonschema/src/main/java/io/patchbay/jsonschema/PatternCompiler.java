package io.patchbay.jsonschema;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;

import java.util.HashMap;
import java.util.Map;

/** Compiles each pattern of a document once, and limits their total size. Thread-safe. */
final class PatternCompiler {
    private static final Cache<String, SchemaPattern> SHARED =
            Caffeine.newBuilder().weakValues().executor(Runnable::run).build();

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
                pattern = SHARED.get(source, SchemaPattern::compile);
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
