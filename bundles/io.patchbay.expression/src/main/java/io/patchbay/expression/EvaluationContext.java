package io.patchbay.expression;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Map;

/** The context and cost budget of one template evaluation. Not thread-safe. */
final class EvaluationContext {
    /** The cost budget. Each value costs one unit, as does every 16 characters of a new string. */
    static final int MAX_COST = 1 << 20;

    private final Map<String, ?> context;
    private int totalCost;
    private long nowMillis;

    EvaluationContext(Map<String, ?> context) {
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
        charge(
                switch (value) {
                    case CharSequence text -> 1 + text.length() / 16;
                    case byte[] bytes -> 1 + bytes.length / 16;
                    case Map<?, ?> map -> 1 + map.size();
                    case Collection<?> list -> 1 + list.size();
                    case null, default -> 1;
                });
    }
}
