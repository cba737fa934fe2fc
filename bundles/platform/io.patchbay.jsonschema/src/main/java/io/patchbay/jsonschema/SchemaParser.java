package io.patchbay.jsonschema;

import dev.harrel.jsonschema.Validator;

import io.patchbay.api.schema.JsonSchema;
import io.patchbay.api.schema.ParsedSchema;
import io.patchbay.api.schema.SchemaCompiler;
import io.patchbay.json.JsonPointer;
import io.patchbay.wamp.format.DecodeBudget;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks schemas against the meta-schemas of their dialects, and normalizes them. Not thread-safe.
 */
final class SchemaParser implements SchemaCompiler.Parser {
    /** Shared, because a meta-schema is much larger than most schemas. Guarded by itself. */
    private static final Validator META_VALIDATOR =
            CompiledSchema.newValidator(pattern -> Optional.of(SchemaPattern.compile(pattern)));

    private final Map<String, ?> definitions;
    private final Set<String> uncheckedPatterns;
    private final Set<Map.Entry<Dialect, Object>> checked = new HashSet<>();
    private final PatternCompiler patternCompiler =
            new PatternCompiler(DecodeBudget.DEFAULT_LIMIT_BYTES);

    /** Lets the schemas that use a definition share one copy of it. */
    private final Map<Object, Object> copies = new HashMap<>();

    /**
     * @param patterns the first location in the source of each pattern that is enforced
     * @param isContextFree whether the outcome of each keyword depends only on the value
     */
    record Parsed(
            Map<String, Object> normalized,
            Map<String, String> patterns,
            PatternCompiler patternCompiler,
            boolean isContextFree)
            implements ParsedSchema {
        @Override
        public JsonSchema compile() {
            return CompiledSchema.compile(this);
        }

        @Override
        public Map<String, Long> patternSizes() {
            var sizes = new HashMap<String, Long>();
            patterns.forEach(
                    (source, at) ->
                            sizes.put(
                                    source, patternCompiler.compile(source, at).estimatedBytes()));
            return sizes;
        }
    }

    SchemaParser(Map<String, ?> definitions, Set<String> uncheckedPatterns) {
        this.definitions = definitions;
        this.uncheckedPatterns = uncheckedPatterns;
    }

    @Override
    public ParsedSchema parse(Map<String, ?> schema) {
        return parseValue(schema);
    }

    Parsed parseValue(Object schema) {
        if (!Subschema.isSchema(schema)) {
            throw new InvalidSchemaException("#", "it is not an object or a boolean");
        }
        var graph = new SchemaGraph(schema, definitions);
        var patterns = new LinkedHashMap<String, String>();
        for (Subschema each : graph.subschemas()) {
            checkSyntax(each);
            if (each.keywords.get("pattern") instanceof String pattern
                    && !uncheckedPatterns.contains(pattern)) {
                patterns.putIfAbsent(pattern, each.location + "/pattern");
            }
            if (each.keywords.get("patternProperties") instanceof Map<?, ?> members) {
                for (Object name : members.keySet()) {
                    String pattern = String.valueOf(name);
                    patterns.putIfAbsent(
                            pattern,
                            JsonPointer.member(each.location + "/patternProperties", pattern));
                }
            }
        }
        var normalizer = new SchemaNormalizer(graph, uncheckedPatterns);
        return new Parsed(
                normalizer.normalize(copy -> copies.computeIfAbsent(copy, key -> key)),
                patterns,
                patternCompiler,
                !graph.has("unevaluatedItems") && !graph.has("unevaluatedProperties"));
    }

    /** Checks one level, which bounds the memory, and lets a subschema have its own dialect. */
    private void checkSyntax(Subschema schema) {
        Map<String, Object> keywords =
                schema.mapSubschemas(
                        (keyword, location, source) -> source instanceof Map ? Map.of() : source);
        // Generators emit empty tuples and arbitrary IDs, whose meaning is clear.
        keywords.remove("items", List.of());
        keywords.remove("prefixItems", List.of());
        keywords.remove("$id");
        Map.Entry<Dialect, Object> key = Map.entry(schema.dialect, keywords);
        if (checked.contains(key)) {
            return;
        }
        Validator.Result result;
        synchronized (META_VALIDATOR) {
            try {
                result =
                        META_VALIDATOR.validate(
                                schema.dialect.metaSchema(keywords),
                                JsonNodeAdapter.of(keywords, schema.location));
            } catch (ValidationAbortedException e) {
                throw new InvalidSchemaException(e.pointer(), String.valueOf(e.getMessage()));
            }
        }
        if (!result.isValid()) {
            var first = result.getErrors().getFirst();
            throw new InvalidSchemaException(first.getInstanceLocation(), first.getError());
        }
        checked.add(key);
    }
}
