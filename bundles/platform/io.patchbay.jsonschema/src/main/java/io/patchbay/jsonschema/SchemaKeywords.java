package io.patchbay.jsonschema;

import dev.harrel.jsonschema.EvaluationContext;
import dev.harrel.jsonschema.Evaluator;
import dev.harrel.jsonschema.Evaluator.Result;
import dev.harrel.jsonschema.EvaluatorFactory;
import dev.harrel.jsonschema.JsonNode;
import dev.harrel.jsonschema.SchemaParsingContext;
import dev.harrel.jsonschema.SimpleType;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Replaces the validator's keywords that take more than linear time, and charges all keywords to
 * the current {@link SchemaEvaluation}. Thread-safe.
 */
final class SchemaKeywords implements EvaluatorFactory {
    private static final Set<String> SIZE_LIMITS = Set.of("maxLength", "maxItems", "maxProperties");

    /** The validator would store an annotation for each of these and each value. */
    private static final Set<String> ANNOTATIONS =
            Set.of(
                    "title",
                    "description",
                    "format",
                    "default",
                    "examples",
                    "readOnly",
                    "writeOnly");

    private static final Evaluator IGNORED = (context, node) -> Result.success();

    /** Fails without a message, because the size limit reports the violation. */
    private static final Evaluator SKIPPED = (context, node) -> Result.failure();

    /** Has a message, so that the validator lists the reference among the errors. */
    private static final Result MISMATCH = Result.formattedFailure(Diagnosis.MISMATCH);

    private final Function<String, Optional<SchemaPattern>> patterns;

    /**
     * @param patterns returns the compiled patterns of the schema
     */
    SchemaKeywords(Function<String, Optional<SchemaPattern>> patterns) {
        this.patterns = patterns;
    }

    @Override
    public Optional<Evaluator> create(SchemaParsingContext schema, String name, JsonNode value) {
        if (ANNOTATIONS.contains(name)) {
            return Optional.of(IGNORED);
        }
        Map<String, JsonNode> siblings = schema.getCurrentSchemaObject();
        return keyword(schema, name, value)
                .map(
                        keyword ->
                                new Metered(
                                        name,
                                        keyword,
                                        siblings,
                                        typesReadAsText(name, value, siblings)));
    }

    /** Returns the types of the values in which a keyword reads the strings as text. */
    private static Set<SimpleType> typesReadAsText(
            String name, JsonNode value, Map<String, JsonNode> siblings) {
        return switch (name) {
            case "pattern" -> Set.of(SimpleType.STRING);
            case "minLength" -> declaresBinary(siblings) ? Set.of() : Set.of(SimpleType.STRING);
            case "const" -> Set.of(value.getNodeType());
            case "enum" ->
                    value.asArray().stream()
                            .map(JsonNode::getNodeType)
                            .collect(Collectors.toUnmodifiableSet());
            default -> Set.of();
        };
    }

    private static boolean declaresBinary(Map<String, JsonNode> keywords) {
        JsonNode format = keywords.get("format");
        return (format != null && format.asString().equals("binary"))
                || keywords.containsKey("contentMediaType")
                || keywords.containsKey("contentEncoding");
    }

    /**
     * A receiver may convert binary data to text that the schema forbids. This ends the validation,
     * because {@code not}, {@code if} or {@code oneOf} could turn a failure into a success.
     */
    private static void rejectBinary(JsonNode node) {
        if (node.isArray()) {
            node.asArray().forEach(SchemaKeywords::rejectBinary);
        } else if (node.isObject()) {
            node.asObject().values().forEach(SchemaKeywords::rejectBinary);
        } else if (node.isString() && node.asString().startsWith("\0")) {
            throw new ValidationAbortedException(
                    node.getJsonPointer(), "Value is binary, but the schema constrains it as text");
        }
    }

    private Optional<Evaluator> keyword(SchemaParsingContext schema, String name, JsonNode value) {
        try {
            return switch (name) {
                case "pattern" -> Optional.of(value).filter(JsonNode::isString).map(this::pattern);
                case "patternProperties" -> Optional.of(patternProperties(schema, value));
                case "uniqueItems" ->
                        Optional.of(value.asBoolean() ? SchemaKeywords::uniqueItems : IGNORED);
                case "enum" ->
                        Optional.of(value)
                                .filter(JsonNode::isArray)
                                .map(SchemaKeywords::oneOfValues);
                default -> standard(schema, name, value);
            };
        } catch (NoSuchElementException e) {
            // The validator also parses literals such as examples, which it never evaluates.
            return Optional.of((context, node) -> MISMATCH);
        }
    }

    private static Optional<Evaluator> standard(
            SchemaParsingContext schema, String name, JsonNode value) {
        return schema.getDialect().getEvaluatorFactory().create(schema, name, value);
    }

    private Evaluator pattern(JsonNode value) {
        SchemaPattern pattern = patterns.apply(value.asString()).orElseThrow();
        return (context, node) ->
                !node.isString() || pattern.isFoundIn(node.asString(), node)
                        ? Result.success()
                        : Result.formattedFailure("pattern", node.asString(), value.asString());
    }

    @SuppressWarnings("ReferenceEquality") // a result has no public accessors
    private Evaluator patternProperties(SchemaParsingContext schema, JsonNode value) {
        var subschemas = new ArrayList<Map.Entry<SchemaPattern, Evaluator>>();
        // Unlike a reference, allOf can address a subschema whose pointer contains '#'.
        value.asObject()
                .forEach(
                        (pattern, subschema) ->
                                subschemas.add(
                                        Map.entry(
                                                patterns.apply(pattern).orElseThrow(),
                                                standard(
                                                                schema,
                                                                "allOf",
                                                                JsonNodeAdapter.arrayOf(subschema))
                                                        .orElse(IGNORED))));
        return (context, node) -> {
            if (!node.isObject()) {
                return Result.success();
            }
            var matched = new HashSet<String>();
            boolean isValid = true;
            for (Map.Entry<String, JsonNode> field : node.asObject().entrySet()) {
                for (Map.Entry<SchemaPattern, Evaluator> subschema : subschemas) {
                    if (subschema.getKey().isFoundIn(field.getKey(), node)) {
                        matched.add(field.getKey());
                        Result result = subschema.getValue().evaluate(context, field.getValue());
                        isValid &= result == Result.success();
                    }
                }
            }
            return isValid ? Result.success(matched) : Result.failure();
        };
    }

    private static Result uniqueItems(EvaluationContext context, JsonNode node) {
        List<JsonNode> items = node.isArray() ? node.asArray() : List.of();
        var seen = new HashSet<String>();
        for (int i = 0; i < items.size(); i++) {
            if (!seen.add(canonicalForm(items.get(i)))) {
                return Result.formattedFailure("uniqueItems", i);
            }
        }
        return Result.success();
    }

    private static Evaluator oneOfValues(JsonNode value) {
        Set<String> allowed =
                value.asArray().stream()
                        .map(JsonNodeAdapter::canonicalForm)
                        .collect(Collectors.toSet());
        List<String> names = value.asArray().stream().map(JsonNode::toPrintableString).toList();
        return (context, node) ->
                allowed.contains(canonicalForm(node))
                        ? Result.success()
                        : Result.formattedFailure("enum", "", names);
    }

    private static String canonicalForm(JsonNode node) {
        SchemaEvaluation evaluation = SchemaEvaluation.current();
        if (evaluation != null) {
            evaluation.spendOnTree(node);
        }
        return JsonNodeAdapter.canonicalForm(node);
    }

    /** A keyword that is charged, and skipped for a value that exceeds its schema's size limit. */
    private static final class Metered implements Evaluator {
        private final Evaluator keyword;
        private final boolean isReference;
        private final boolean isLiteral;

        /** The number of members or items beyond which each one may meet a false schema. */
        private final int allowedChildren;

        private final Set<SimpleType> typesReadAsText;
        private final long maxLength;
        private final long maxItems;
        private final long maxProperties;

        Metered(
                String name,
                Evaluator keyword,
                Map<String, JsonNode> siblings,
                Set<SimpleType> typesReadAsText) {
            this.keyword = keyword;
            this.typesReadAsText = typesReadAsText;
            this.isReference = name.equals("$ref");
            this.isLiteral = name.equals("const") || name.equals("enum");
            this.allowedChildren = allowedChildren(name, siblings);
            Map<String, JsonNode> limits = SIZE_LIMITS.contains(name) ? Map.of() : siblings;
            this.maxLength = limit(limits, "maxLength");
            this.maxItems = limit(limits, "maxItems");
            this.maxProperties = limit(limits, "maxProperties");
        }

        private static int allowedChildren(String name, Map<String, JsonNode> keywords) {
            JsonNode value = keywords.get(name);
            if (value == null || !value.isBoolean() || value.asBoolean()) {
                return Integer.MAX_VALUE;
            }
            return switch (name) {
                case "additionalProperties", "unevaluatedProperties" ->
                        childCount(keywords.get("properties"));
                case "items", "unevaluatedItems" -> childCount(keywords.get("prefixItems"));
                case "contains", "propertyNames" -> 0;
                default -> Integer.MAX_VALUE;
            };
        }

        private static int childCount(@Nullable JsonNode node) {
            if (node != null && node.isArray()) {
                return node.asArray().size();
            }
            return node != null && node.isObject() ? node.asObject().size() : 0;
        }

        private static long limit(Map<String, JsonNode> keywords, String name) {
            JsonNode limit = keywords.get(name);
            return limit != null && limit.isInteger()
                    ? (long) limit.asNumber().doubleValue()
                    : Long.MAX_VALUE;
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // a result has no public accessors
        public Result evaluate(EvaluationContext context, JsonNode node) {
            SchemaEvaluation evaluation = SchemaEvaluation.current();
            if (evaluation == null) {
                return keyword.evaluate(context, node);
            }
            if (isReference) {
                Result result = evaluation.evaluateReference(keyword, context, node);
                return result == Result.success() ? result : MISMATCH;
            }
            if (typesReadAsText.contains(node.getNodeType())) {
                if (node.isArray() || node.isObject()) {
                    evaluation.spendOnTree(node);
                }
                rejectBinary(node);
            }
            if (isTooLarge(node)) {
                return evaluation.evaluate(SKIPPED, context, node);
            }
            if (childCount(node) > allowedChildren) {
                evaluation.chargeErrors(childCount(node) - allowedChildren, node);
            }
            Result result = evaluation.evaluate(keyword, context, node);
            if (isLiteral && result == Result.success()) {
                evaluation.diagnosis().onLiteralMatched(node);
            }
            return result;
        }

        private boolean isTooLarge(JsonNode node) {
            return switch (node.getNodeType()) {
                case STRING -> {
                    String text = node.asString();
                    yield text.length() > maxLength
                            && text.codePointCount(0, text.length()) > maxLength;
                }
                case ARRAY -> node.asArray().size() > maxItems;
                case OBJECT -> node.asObject().size() > maxProperties;
                default -> false;
            };
        }

        @Override
        public int getOrder() {
            return keyword.getOrder();
        }
    }
}
