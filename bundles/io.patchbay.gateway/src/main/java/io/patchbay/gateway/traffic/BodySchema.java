package io.patchbay.gateway.traffic;

import dev.harrel.jsonschema.JsonNode;
import dev.harrel.jsonschema.JsonNodeFactory;
import dev.harrel.jsonschema.SchemaNotFoundException;
import dev.harrel.jsonschema.Validator;
import dev.harrel.jsonschema.ValidatorFactory;

import io.patchbay.wamp.codec.DecodeBudget;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** What bodies of requests must look like, as JSON Schema 2020-12 says it. Any thread. */
public final class BodySchema {
    private static final int TOLD_MAX = 20;

    /** The estimated heap size of the node, annotations and errors for one validated value. */
    private static final int NODE_BYTES = 512;

    /** Members that are no schemas, whatever they look like. */
    private static final Set<String> VALUES =
            Set.of("const", "enum", "default", "example", "examples");

    private final Validator validator;
    private final URI schema;

    /** What is wrong at a place in a body. */
    public record Fault(String pointer, String detail) {}

    /**
     * @throws IllegalArgumentException if it is no schema
     */
    public BodySchema(Object document) {
        validator = new ValidatorFactory().withJsonNodeFactory(new Nodes()).createValidator();
        try {
            schema = validator.registerSchema(document);
            check(document, schema);
        } catch (RuntimeException e) {
            throw new IllegalArgumentException("a JSON Schema: " + e.getMessage(), e);
        }
    }

    /** Finds what the validator would take for a fault of each body. */
    private void check(@Nullable Object part, URI base) {
        if (part instanceof List<?> items) {
            items.forEach(item -> check(item, base));
        } else if (part instanceof Map<?, ?> members) {
            URI here = members.get("$id") instanceof String id ? base.resolve(id) : base;
            if (members.get("$ref") instanceof String reference) {
                checkReference(reference, here);
            }
            if (members.get("pattern") instanceof String pattern) {
                checkPattern(pattern);
            }
            if (members.get("patternProperties") instanceof Map<?, ?> patterns) {
                patterns.keySet().forEach(pattern -> checkPattern(String.valueOf(pattern)));
            }
            members.forEach(
                    (name, member) -> {
                        if (!VALUES.contains(name)) {
                            check(member, here);
                        }
                    });
        }
    }

    private void checkReference(String reference, URI base) {
        try {
            validator.validate(base.resolve(reference), Value.of("", ""));
        } catch (SchemaNotFoundException e) {
            throw new IllegalArgumentException("$ref '" + reference + "' leads nowhere", e);
        } catch (StackOverflowError e) {
            throw new IllegalArgumentException("$ref '" + reference + "' leads to itself", e);
        }
    }

    private static void checkPattern(String pattern) {
        try {
            Pattern.compile(pattern);
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException(
                    "pattern '" + pattern + "' has an error: " + e.getDescription(), e);
        }
    }

    /**
     * Charges the memory needed to validate a body. The validator creates a JSON pointer for each
     * value, which repeats the keys of all enclosing objects.
     *
     * @throws io.patchbay.wamp.codec.DecodeLimitException if the budget is exceeded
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
        } else if (value instanceof Map<?, ?> members) {
            members.forEach(
                    (name, member) ->
                            chargeValidation(
                                    member,
                                    pointerLength + 1 + String.valueOf(name).length(),
                                    budget));
        }
    }

    /** Nothing if the body is in order. */
    public List<Fault> faults(@Nullable Object body) {
        Validator.Result result = validator.validate(schema, Value.of(body, ""));
        return result.isValid()
                ? List.of()
                : result.getErrors().stream()
                        .limit(TOLD_MAX)
                        .map(error -> new Fault(error.getInstanceLocation(), error.getError()))
                        .toList();
    }

    /** Reads documents that are values already. */
    private static final class Nodes implements JsonNodeFactory {
        @Override
        public JsonNode wrap(Object node) {
            return node instanceof JsonNode wrapped ? wrapped : Value.of(node, "");
        }

        /** For schemas of the library itself. */
        @Override
        public JsonNode create(String json) {
            return Value.parse(json);
        }
    }
}
