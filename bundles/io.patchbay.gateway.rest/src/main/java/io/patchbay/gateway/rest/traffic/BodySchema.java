package io.patchbay.gateway.rest.traffic;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;

import dev.harrel.jsonschema.JsonNode;
import dev.harrel.jsonschema.JsonNodeFactory;
import dev.harrel.jsonschema.SchemaNotFoundException;
import dev.harrel.jsonschema.Validator;
import dev.harrel.jsonschema.ValidatorFactory;

import io.patchbay.json.JsonPointer;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** Validates request bodies against a JSON Schema (draft 2020-12). Thread-safe. */
public final class BodySchema {
    private static final int MAX_REPORTED_VIOLATIONS = 20;

    /** The estimated heap size of the node, annotations and errors for one validated value. */
    private static final int NODE_BYTES = 512;

    /** Keywords whose values are literal data rather than subschemas. */
    private static final Set<String> LITERAL_KEYWORDS =
            Set.of("const", "enum", "default", "example", "examples");

    /** Large APIs repeat the same few schemas, and are compiled again when a plug-in changes. */
    private static final Cache<Object, BodySchema> COMPILED =
            Caffeine.newBuilder().weakValues().executor(Runnable::run).build();

    private static final URI META_SCHEMA =
            URI.create("https://json-schema.org/draft/2020-12/schema");

    /** Shared, because the meta-schema is much larger than most schemas. Guarded by itself. */
    private static final Validator META_VALIDATOR = newValidator(false);

    private final Validator validator;
    private final URI schema;

    /** The document that contains this schema, which stays cached while it is referenced. */
    private final BodySchema root;

    /** A validation error with its JSON Pointer in the body. */
    public record Violation(String pointer, String detail) {}

    /**
     * @throws IllegalArgumentException if the document is not a valid schema
     */
    public BodySchema(Object document) {
        boolean declaresDialect =
                document instanceof Map<?, ?> fields && fields.containsKey("$schema");
        validator = newValidator(declaresDialect);
        root = this;
        try {
            if (!declaresDialect) {
                checkSyntax(document, "");
            }
            schema = validator.registerSchema(document);
            checkSchema(document, schema, new HashSet<>());
        } catch (RuntimeException e) {
            throw new IllegalArgumentException("a JSON Schema: " + e.getMessage(), e);
        }
    }

    private BodySchema(BodySchema root, URI schema) {
        this.root = root;
        this.validator = root.validator;
        this.schema = schema;
    }

    private static Validator newValidator(boolean checksSchemas) {
        return new ValidatorFactory()
                .withJsonNodeFactory(new NodeFactory())
                .withDisabledSchemaValidation(!checksSchemas)
                .createValidator();
    }

    /** Returns the schema with this name in the document's {@code $defs}, where it must exist. */
    public BodySchema definition(String name) {
        return new BodySchema(root, root.schema.resolve("#/$defs/" + name));
    }

    /** Validates a schema against the meta-schema, one definition at a time to bound the memory. */
    private static void checkSyntax(@Nullable Object document, String pointer) {
        Object checked = document;
        if (document instanceof Map<?, ?> fields
                && fields.get("$defs") instanceof Map<?, ?> definitions) {
            definitions.forEach(
                    (name, definition) ->
                            checkSyntax(
                                    definition,
                                    JsonPointer.member(pointer + "/$defs", String.valueOf(name))));
            var rest = new HashMap<>(fields);
            rest.remove("$defs");
            checked = rest;
        }
        Validator.Result result;
        synchronized (META_VALIDATOR) {
            result = META_VALIDATOR.validate(META_SCHEMA, JsonNodeAdapter.of(checked, pointer));
        }
        if (!result.isValid()) {
            var error = result.getErrors().getFirst();
            throw new IllegalArgumentException(
                    error.getInstanceLocation() + ": " + error.getError());
        }
    }

    /** Like the constructor, but shares the instance between equal documents. */
    public static BodySchema of(Object document) {
        return COMPILED.get(document, BodySchema::new);
    }

    /**
     * Detects invalid references and patterns, which the validator would otherwise report as errors
     * in every request body.
     */
    private void checkSchema(@Nullable Object node, URI base, Set<String> checkedReferences) {
        if (node instanceof List<?> items) {
            items.forEach(item -> checkSchema(item, base, checkedReferences));
        } else if (node instanceof Map<?, ?> fields) {
            URI resolvedBase = fields.get("$id") instanceof String id ? base.resolve(id) : base;
            if (fields.get("$ref") instanceof String reference
                    && checkedReferences.add(resolvedBase + " " + reference)) {
                checkReference(reference, resolvedBase);
            }
            if (fields.get("pattern") instanceof String pattern) {
                checkPattern(pattern);
            }
            if (fields.get("patternProperties") instanceof Map<?, ?> patterns) {
                patterns.keySet().forEach(pattern -> checkPattern(String.valueOf(pattern)));
            }
            for (Map.Entry<?, ?> field : fields.entrySet()) {
                if (!LITERAL_KEYWORDS.contains(field.getKey())) {
                    checkSchema(field.getValue(), resolvedBase, checkedReferences);
                }
            }
        }
    }

    private void checkReference(String reference, URI base) {
        try {
            validator.validate(base.resolve(reference), JsonNodeAdapter.of("", ""));
        } catch (SchemaNotFoundException e) {
            throw new IllegalArgumentException("$ref '" + reference + "' cannot be resolved", e);
        } catch (StackOverflowError e) {
            throw new IllegalArgumentException("$ref '" + reference + "' is circular", e);
        }
    }

    private static void checkPattern(String pattern) {
        try {
            Pattern.compile(pattern);
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException(
                    "pattern '" + pattern + "' is invalid: " + e.getDescription(), e);
        }
    }

    /**
     * Charges the memory needed to validate a body. The validator creates a JSON pointer for each
     * value, which repeats the keys of all enclosing objects.
     *
     * @throws io.patchbay.wamp.format.DecodeLimitException if the budget is exceeded
     */
    public static void chargeValidation(@Nullable Object body, DecodeBudget budget) {
        chargeValidation(body, 0, budget);
    }

    private static void chargeValidation(
            @Nullable Object value, long pointerLength, DecodeBudget budget) {
        // Escaping can double the length of a pointer, and a character can take two bytes.
        budget.charge(NODE_BYTES + 4 * pointerLength);
        if (value instanceof List<?> items) {
            long length = pointerLength + 1 + Integer.toString(items.size()).length();
            items.forEach(item -> chargeValidation(item, length, budget));
        } else if (value instanceof Map<?, ?> fields) {
            for (Map.Entry<?, ?> field : fields.entrySet()) {
                long length = pointerLength + 1 + String.valueOf(field.getKey()).length();
                chargeValidation(field.getValue(), length, budget);
            }
        }
    }

    /** Returns the violations, or an empty list if the body is valid. */
    public List<Violation> validate(@Nullable Object body) {
        Validator.Result result = validator.validate(schema, JsonNodeAdapter.of(body, ""));
        return result.isValid()
                ? List.of()
                : result.getErrors().stream()
                        .limit(MAX_REPORTED_VIOLATIONS)
                        .map(error -> new Violation(error.getInstanceLocation(), error.getError()))
                        .toList();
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
