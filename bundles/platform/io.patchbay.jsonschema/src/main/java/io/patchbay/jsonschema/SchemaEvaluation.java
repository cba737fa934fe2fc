package io.patchbay.jsonschema;

import com.google.re2j.Pattern;

import dev.harrel.jsonschema.EvaluationContext;
import dev.harrel.jsonschema.Evaluator;
import dev.harrel.jsonschema.Evaluator.Result;
import dev.harrel.jsonschema.JsonNode;

import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * The validation of one value, which may take time in proportion to the size of that value. Time is
 * counted in steps, each about the cost of a simple keyword. Not thread-safe.
 */
final class SchemaEvaluation {
    private static final long BASE_STEPS = 100_000;

    /** The steps per node and per 16 characters, first for a small value and then for the rest. */
    private static final int INITIAL_STEPS_PER_UNIT = 500;

    private static final int FURTHER_STEPS_PER_UNIT = 12;
    private static final long MAX_INITIAL_STEPS = 2_000_000;

    private static final int CHARACTERS_PER_STEP = 16;

    /** The size of a compiled pattern that counts as simple. */
    private static final int INSTRUCTIONS_PER_WEIGHT = 16;

    /** The limit for all patterns together, in characters times the weight of the pattern. */
    private static final long MAX_MATCH_COST = 1 << 20;

    /** The maximum nesting of keywords, which bounds the stack. */
    private static final int MAX_DEPTH = 512;

    /** The estimated heap sizes of a node and of an error or annotation, without their paths. */
    private static final int NODE_BYTES = 160;

    private static final int RESULT_BYTES = 192;

    /** The validator offers no way to pass state to its evaluators and message provider. */
    private static final ThreadLocal<SchemaEvaluation> CURRENT = new ThreadLocal<>();

    private record Reference(Evaluator evaluator, JsonNode node) {}

    private final DecodeBudget memory;
    private final boolean cachesReferences;
    private final Map<Reference, Result> referenceResults = new HashMap<>();
    private final Diagnosis diagnosis = new Diagnosis();
    private long remainingSteps = BASE_STEPS;
    private long matchCost;
    private int depth;

    /**
     * @param cachesReferences whether the outcome of a {@code $ref} depends only on the value
     */
    SchemaEvaluation(DecodeBudget memory, boolean cachesReferences) {
        this.memory = memory;
        this.cachesReferences = cachesReferences;
    }

    /** Returns the evaluation on this thread, or {@code null} while a schema is being checked. */
    static @Nullable SchemaEvaluation current() {
        return CURRENT.get();
    }

    /**
     * Adapts the value and passes it to the validator.
     *
     * @throws ValidationAbortedException if a limit other than the memory budget is exceeded
     */
    <T> T run(@Nullable Object value, Function<JsonNode, T> validator) {
        JsonNode root = JsonNodeAdapter.of(value, "", this::chargeNode, this::onNodeCreated);
        CURRENT.set(this);
        try {
            return validator.apply(root);
        } catch (StackOverflowError e) {
            // The size of a frame depends on the compiler, and RE2/J recurses along optional parts.
            throw new ValidationAbortedException(
                    "", "Value is too complex to validate against the schema");
        } finally {
            CURRENT.remove();
        }
    }

    /** A pointer repeats the keys of all enclosing objects. */
    private void chargeNode(String pointer) {
        memory.charge(NODE_BYTES + 2L * pointer.length());
    }

    private void onNodeCreated(JsonNode node) {
        long size = 1L + (node.isString() ? node.asString().length() / CHARACTERS_PER_STEP : 0);
        long initial = Math.min(MAX_INITIAL_STEPS, remainingSteps + INITIAL_STEPS_PER_UNIT * size);
        remainingSteps = Math.max(initial, remainingSteps + FURTHER_STEPS_PER_UNIT * size);
    }

    /** Evaluates a keyword and charges its time and memory. */
    @SuppressWarnings("ReferenceEquality") // the validator stores all results but this constant
    Result evaluate(Evaluator keyword, EvaluationContext context, JsonNode node) {
        int pathBytes = pathBytes(node);
        spend(stepsToVisit(node) + pathBytes / 256, node);
        if (++depth > MAX_DEPTH) {
            throw new ValidationAbortedException(
                    node.getJsonPointer(), "Value is nested too deeply");
        }
        Result result = keyword.evaluate(context, node);
        depth--;
        if (result != Result.success()) {
            memory.charge(RESULT_BYTES + (long) pathBytes);
        }
        return result;
    }

    /** The validator builds a path of all enclosing keywords for each one. */
    private int pathBytes(JsonNode node) {
        return 16 * depth + 2 * node.getJsonPointer().length();
    }

    /** Charges errors that the validator creates without evaluating a keyword. */
    void chargeErrors(int count, JsonNode node) {
        memory.charge((long) count * (RESULT_BYTES + pathBytes(node)));
    }

    /** Evaluates a {@code $ref} once per node. Recursive alternatives are exponential otherwise. */
    @SuppressWarnings("ReferenceEquality") // a result has no public accessors
    Result evaluateReference(Evaluator keyword, EvaluationContext context, JsonNode node) {
        if (!cachesReferences || !(node.isArray() || node.isObject())) {
            return evaluate(keyword, context, node);
        }
        var reference = new Reference(keyword, node);
        Result result = referenceResults.get(reference);
        if (result == null) {
            result = evaluate(keyword, context, node);
            memory.charge(RESULT_BYTES / 2);
            referenceResults.put(reference, result);
        } else {
            spend(1, node);
            chargeErrors(result == Result.success() ? 0 : 1, node);
        }
        return result;
    }

    /** Charges a pass over a node and all its descendants. */
    void spendOnTree(JsonNode node) {
        spend(stepsToVisit(node) + node.getJsonPointer().length() / 256, node);
        if (node.isArray()) {
            node.asArray().forEach(this::spendOnTree);
        } else if (node.isObject()) {
            node.asObject().values().forEach(this::spendOnTree);
        }
    }

    /** Charges a pass of a regular expression over some text of the node. */
    void spendOnMatch(Pattern pattern, boolean mayOverlap, String text, JsonNode node) {
        // Without an anchor, every character starts an attempt, and all of them may stay alive.
        boolean isAnchored = pattern.pattern().startsWith("^");
        long weight = 1L + pattern.programSize() / INSTRUCTIONS_PER_WEIGHT;
        spend(1 + (isAnchored ? 1 : weight) * text.length() / 2, node);
        // Only a loop matches text that is longer than the program, and it can start attempts too.
        boolean isSingleAttempt =
                isAnchored && text.length() <= pattern.programSize() && !mayOverlap;
        matchCost += (isSingleAttempt ? 1 : weight) * text.length();
        if (matchCost > MAX_MATCH_COST) {
            throw new ValidationAbortedException(
                    node.getJsonPointer(), "Value has too much text to match against patterns");
        }
    }

    private void spend(long steps, JsonNode node) {
        remainingSteps -= steps;
        if (remainingSteps < 0) {
            throw new ValidationAbortedException(
                    node.getJsonPointer(), "Value is too complex to validate against the schema");
        }
    }

    private static long stepsToVisit(JsonNode node) {
        return 1
                + switch (node.getNodeType()) {
                    case ARRAY -> node.asArray().size() / 4;
                    case OBJECT -> node.asObject().size() / 4;
                    case STRING -> node.asString().length() / CHARACTERS_PER_STEP;
                    case INTEGER, NUMBER -> stepsForArithmetic(node.asNumber());
                    case NULL, BOOLEAN -> 0;
                };
    }

    /** Decimal arithmetic is quadratic in the digits, including those of the exponent. */
    private static long stepsForArithmetic(BigDecimal number) {
        long digits = Math.max(number.precision(), Math.abs(number.scale()));
        return digits * digits / 256;
    }

    Diagnosis diagnosis() {
        return diagnosis;
    }
}
