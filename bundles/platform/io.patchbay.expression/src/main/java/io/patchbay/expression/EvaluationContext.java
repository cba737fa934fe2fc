package io.patchbay.expression;

import io.patchbay.json.Json;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Map;

/** The context and cost budget of one template evaluation. Not thread-safe. */
final class EvaluationContext {
    /** The cost budget. Each value costs one unit, as does every 16 characters of a new string. */
    static final int MAX_COST = 1 << 20;

    /** The heap size of a map entry, or of a list item with a short string. */
    private static final int ITEM_BYTES = 56;

    private final Map<String, ?> context;
    private final DecodeBudget budget;
    private int totalCost;
    private long nowMillis;

    /** Creates a context for constants, which only the cost limits. */
    EvaluationContext(Map<String, ?> context) {
        this(context, new DecodeBudget(Long.MAX_VALUE));
    }

    EvaluationContext(Map<String, ?> context, DecodeBudget budget) {
        this.budget = budget;
        this.context = context;
    }

    Map<String, ?> context() {
        return context;
    }

    /** Returns the time of the first call, so that a document sees a single current time. */
    long nowMillis() {
        if (nowMillis == 0) {
            nowMillis = System.currentTimeMillis();
        }
        return nowMillis;
    }

    DecodeBudget budget() {
        return budget;
    }

    int totalCost() {
        return totalCost;
    }

    void charge(int cost) {
        totalCost += cost;
        if (totalCost > MAX_COST) {
            throw new EvaluationException("", "the result of the expression is too large");
        }
    }

    /** Charges for a newly created value in proportion to its size. */
    void chargeFor(@Nullable Object value) {
        budget.chargeValue(value);
        if (value instanceof Map<?, ?> map) {
            chargeItems(map.size());
        } else if (value instanceof Collection<?> list) {
            budget.charge((long) Long.BYTES * list.size());
        }
        charge(
                switch (value) {
                    case CharSequence text -> 1 + text.length() / 16;
                    case byte[] bytes -> 1 + bytes.length / 16;
                    case Map<?, ?> map -> 1 + map.size();
                    case Collection<?> list -> 1 + list.size();
                    case null, default -> 1;
                });
    }

    /** Charges the memory for new items of a list or map. */
    void chargeItems(long count) {
        budget.charge(ITEM_BYTES * count);
    }

    void chargeCharacters(long count) {
        budget.charge(Character.BYTES * count);
    }

    /** Charges in advance for converting a value to text, which can be much larger. */
    void chargeConversion(@Nullable Object value) {
        if (value instanceof Map || value instanceof Collection || value instanceof byte[]) {
            Json.chargeOutput(value, budget);
        }
    }

    /** Converts a value to text, and charges for it. */
    String toText(@Nullable Object value) {
        chargeConversion(value);
        String text = ValueConversions.asString(value);
        chargeFor(text);
        return text;
    }
}
