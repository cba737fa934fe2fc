package io.patchbay.jsonschema;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;

import dev.harrel.jsonschema.JsonNode;
import dev.harrel.jsonschema.JsonNodeFactory;
import dev.harrel.jsonschema.Validator;
import dev.harrel.jsonschema.ValidatorFactory;

import io.patchbay.api.schema.JsonSchema;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** A JSON Schema as {@link io.patchbay.api.schema.SchemaCompiler} describes it. Thread-safe. */
public final class CompiledSchema implements JsonSchema {
    /** Large APIs repeat the same few schemas, and are compiled again when a plug-in changes. */
    private static final Cache<Object, CompiledSchema> COMPILED =
            Caffeine.newBuilder().weakValues().executor(Runnable::run).build();

    private final Map<String, Object> normalized;
    private final Validator validator;
    private final URI schema;
    private final boolean isContextFree;

    /** The document that contains this schema, which stays cached while it is referenced. */
    private final CompiledSchema root;

    /**
     * @throws IllegalArgumentException if the document is not a valid schema
     */
    public CompiledSchema(Object document) {
        this(new SchemaParser(Map.of(), Set.of()).parseValue(document));
    }

    private CompiledSchema(SchemaParser.Parsed parsed) {
        normalized = parsed.normalized();
        isContextFree = parsed.isContextFree();
        var patterns = new HashMap<String, SchemaPattern>();
        parsed.patterns()
                .forEach(
                        (pattern, location) ->
                                patterns.put(
                                        pattern,
                                        parsed.patternCompiler().compile(pattern, location)));
        validator = newValidator(pattern -> Optional.ofNullable(patterns.get(pattern)));
        root = this;
        try {
            schema = validator.registerSchema(JsonNodeAdapter.ofNormalizedSchema(normalized));
        } catch (RuntimeException e) {
            throw new IllegalArgumentException("a JSON Schema: " + e.getMessage(), e);
        }
    }

    private CompiledSchema(CompiledSchema root, URI schema) {
        this.root = root;
        this.normalized = root.normalized;
        this.validator = root.validator;
        this.schema = schema;
        this.isContextFree = root.isContextFree;
    }

    static Validator newValidator(Function<String, Optional<SchemaPattern>> patterns) {
        return new ValidatorFactory()
                .withJsonNodeFactory(new NodeFactory())
                .withEvaluatorFactory(new SchemaKeywords(patterns))
                .withMessageProvider(Diagnosis::message)
                .withDisabledSchemaValidation(true)
                .createValidator();
    }

    /** Returns the whole document as {@link io.patchbay.api.schema.ParsedSchema#normalized}. */
    public Map<String, Object> normalized() {
        return normalized;
    }

    /** Returns the schema with this name in the document's {@code $defs}, where it must exist. */
    public CompiledSchema definition(String name) {
        return new CompiledSchema(root, root.schema.resolve("#/$defs/" + name));
    }

    /** Like the constructor, but shares the instance between equal documents. */
    public static CompiledSchema of(Object document) {
        return COMPILED.get(document, CompiledSchema::new);
    }

    static CompiledSchema compile(SchemaParser.Parsed parsed) {
        return COMPILED.get(parsed.normalized(), unused -> new CompiledSchema(parsed));
    }

    @Override
    public List<Violation> validate(@Nullable Object value, DecodeBudget budget) {
        var evaluation = new SchemaEvaluation(budget, isContextFree);
        try {
            Validator.Result result =
                    evaluation.run(value, node -> validator.validate(schema, node));
            return result.isValid()
                    ? List.of()
                    : evaluation.diagnosis().violations(result.getErrors());
        } catch (ValidationAbortedException e) {
            return List.of(new Violation(e.pointer(), String.valueOf(e.getMessage())));
        }
    }

    /** Adapts already parsed values for the validator. */
    private static final class NodeFactory implements JsonNodeFactory {
        @Override
        public JsonNode wrap(Object node) {
            return node instanceof JsonNode wrapped ? wrapped : JsonNodeAdapter.of(node, "");
        }

        /** Parses the validator library's own schemas. */
        @Override
        public JsonNode create(String json) {
            return JsonNodeAdapter.parse(json);
        }
    }
}
