package io.patchbay.jsonschema;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;

import dev.harrel.jsonschema.JsonNode;
import dev.harrel.jsonschema.JsonNodeFactory;
import dev.harrel.jsonschema.MessageProvider;
import dev.harrel.jsonschema.SchemaNotFoundException;
import dev.harrel.jsonschema.Validator;
import dev.harrel.jsonschema.ValidatorFactory;

import io.patchbay.api.schema.JsonSchema;
import io.patchbay.json.JsonPointer;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** A JSON Schema, by default of draft 2020-12. Thread-safe. */
public final class CompiledSchema implements JsonSchema {
    private static final int MAX_REPORTED_VIOLATIONS = 20;

    private static final int MAX_QUOTED_LENGTH = 200;
    private static final String REQUIRED = "required";
    private static final String NAME_SEPARATOR = "\0";
    private static final MessageProvider MESSAGES = MessageProvider.fromLocale(Locale.ROOT);

    /** Keywords whose members are subschemas, regardless of their names. */
    private static final Set<String> SCHEMA_MAP_KEYWORDS =
            Set.of("$defs", "definitions", "dependentSchemas", "patternProperties", "properties");

    /** Keywords whose outcome depends on other subschemas, and not only on the value. */
    private static final Set<String> CONTEXTUAL_KEYWORDS =
            Set.of("$dynamicRef", "$recursiveRef", "unevaluatedItems", "unevaluatedProperties");

    /** Keywords whose values are literal data rather than subschemas. */
    private static final Set<String> LITERAL_KEYWORDS =
            Set.of("const", "enum", "default", "example", "examples");

    /** Large APIs repeat the same few schemas, and are compiled again when a plug-in changes. */
    private static final Cache<Object, CompiledSchema> COMPILED =
            Caffeine.newBuilder().weakValues().executor(Runnable::run).build();

    private static final URI META_SCHEMA =
            URI.create("https://json-schema.org/draft/2020-12/schema");

    /** Shared, because the meta-schema is much larger than most schemas. Guarded by itself. */
    private static final Validator META_VALIDATOR = newValidator(false);

    private final Validator validator;
    private final URI schema;
    private final boolean isContextFree;

    /** The document that contains this schema, which stays cached while it is referenced. */
    private final CompiledSchema root;

    /**
     * @throws IllegalArgumentException if the document is not a valid schema
     */
    public CompiledSchema(Object document) {
        boolean declaresDialect =
                document instanceof Map<?, ?> fields && fields.containsKey("$schema");
        validator = newValidator(declaresDialect);
        root = this;
        try {
            if (!declaresDialect) {
                checkSyntax(document, "");
            }
            schema = validator.registerSchema(document);
            var keywords = new HashSet<>();
            checkSchema(document, schema, new HashSet<>(), keywords);
            isContextFree = Collections.disjoint(keywords, CONTEXTUAL_KEYWORDS);
        } catch (RuntimeException e) {
            throw new IllegalArgumentException("a JSON Schema: " + e.getMessage(), e);
        }
    }

    private CompiledSchema(CompiledSchema root, URI schema) {
        this.root = root;
        this.validator = root.validator;
        this.schema = schema;
        this.isContextFree = root.isContextFree;
    }

    private static Validator newValidator(boolean checksSchemas) {
        return new ValidatorFactory()
                .withJsonNodeFactory(new NodeFactory())
                .withEvaluatorFactory(new SchemaKeywords())
                .withMessageProvider(CompiledSchema::message)
                .withDisabledSchemaValidation(!checksSchemas)
                .createValidator();
    }

    /**
     * Formats only the violations that are reported, and shortens the values that they quote. An
     * error has no other data than its message, so that of {@code required} carries only the names.
     */
    private static String message(String key, Object... arguments) {
        if (key.equals(REQUIRED) && arguments[0] instanceof Collection<?> names) {
            return String.join(
                    NAME_SEPARATOR, names.stream().map(String::valueOf).sorted().toList());
        }
        if (key.equals("falseSchema")) {
            return "Value is not allowed";
        }
        SchemaEvaluation evaluation = SchemaEvaluation.current();
        if (evaluation != null && evaluation.nextMessageIndex() >= MAX_REPORTED_VIOLATIONS) {
            return "";
        }
        return MESSAGES.getMessage(
                key, Stream.of(arguments).map(CompiledSchema::shorten).toArray());
    }

    private static Object shorten(Object argument) {
        return argument instanceof String text && text.length() > MAX_QUOTED_LENGTH
                ? text.substring(0, text.offsetByCodePoints(0, MAX_QUOTED_LENGTH / 2)) + "..."
                : argument;
    }

    /** Returns the schema with this name in the document's {@code $defs}, where it must exist. */
    public CompiledSchema definition(String name) {
        return new CompiledSchema(root, root.schema.resolve("#/$defs/" + name));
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
            Violation first = toViolation(result.getErrors().getFirst());
            throw new IllegalArgumentException(first.pointer() + ": " + first.detail());
        }
    }

    /** Like the constructor, but shares the instance between equal documents. */
    public static CompiledSchema of(Object document) {
        return COMPILED.get(document, CompiledSchema::new);
    }

    /**
     * Detects invalid references and patterns, which the validator would otherwise report as errors
     * in every value.
     *
     * @param keywords receives the keywords in use
     */
    private void checkSchema(
            @Nullable Object node, URI base, Set<String> checkedReferences, Set<Object> keywords) {
        if (node instanceof Collection<?> items) {
            items.forEach(item -> checkSchema(item, base, checkedReferences, keywords));
        } else if (node instanceof Map<?, ?> fields) {
            URI resolvedBase = fields.get("$id") instanceof String id ? base.resolve(id) : base;
            if (fields.get("$ref") instanceof String reference
                    && checkedReferences.add(resolvedBase + " " + reference)) {
                checkReference(reference, resolvedBase);
            }
            if (fields.get("pattern") instanceof String pattern) {
                SchemaPatterns.compile(pattern);
            }
            if (fields.get("patternProperties") instanceof Map<?, ?> patterns) {
                patterns.keySet()
                        .forEach(pattern -> SchemaPatterns.compile(String.valueOf(pattern)));
            }
            for (Map.Entry<?, ?> field : fields.entrySet()) {
                keywords.add(field.getKey());
                if (SCHEMA_MAP_KEYWORDS.contains(field.getKey())
                        && field.getValue() instanceof Map<?, ?> members) {
                    checkSchema(members.values(), resolvedBase, checkedReferences, keywords);
                } else if (!LITERAL_KEYWORDS.contains(field.getKey())) {
                    checkSchema(field.getValue(), resolvedBase, checkedReferences, keywords);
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

    @Override
    public List<Violation> validate(@Nullable Object value, DecodeBudget budget) {
        Validator.Result result;
        try {
            result =
                    new SchemaEvaluation(budget, isContextFree)
                            .run(value, node -> validator.validate(schema, node));
        } catch (ValidationAbortedException e) {
            return List.of(new Violation(e.pointer(), String.valueOf(e.getMessage())));
        }
        if (!result.isValid() && result.getErrors().isEmpty()) {
            // The cached result of a reference has no errors.
            return List.of(new Violation("", "Value does not match the schema"));
        }
        return result.getErrors().stream()
                .limit(MAX_REPORTED_VIOLATIONS)
                .map(CompiledSchema::toViolation)
                .toList();
    }

    private static Violation toViolation(dev.harrel.jsonschema.Error error) {
        String pointer = error.getInstanceLocation();
        String keyword = Objects.requireNonNullElse(error.getKeyword(), "");
        if (!keyword.equals(REQUIRED)) {
            return new Violation(pointer, keyword, error.getError(), List.of());
        }
        List<String> missing = List.of(error.getError().split(NAME_SEPARATOR, -1));
        return new Violation(pointer, keyword, MESSAGES.getMessage(REQUIRED, missing), missing);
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
