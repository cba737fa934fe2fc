package io.patchbay.traffic;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Limits the share of the worker thread that a realm's explanations take. Each one scans the
 * realm's grants, so a tenant with many could otherwise delay all queries. Confined to the worker
 * thread.
 */
final class ExplanationBudget {
    static final Duration MAX_BURST = Duration.ofMillis(500);

    /** The time that must pass for each unit of time that is spent. */
    static final int RECOVERY_RATIO = 40;

    private final LongSupplier nanoTime;
    private long availableNanos = MAX_BURST.toNanos();
    private long refilledNanos;

    ExplanationBudget(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.refilledNanos = nanoTime.getAsLong();
    }

    /** Computes an explanation, unless the budget is exhausted. */
    Optional<String> tryCompute(Supplier<String> explanation) {
        long start = nanoTime.getAsLong();
        long refill = (start - refilledNanos) / RECOVERY_RATIO;
        availableNanos = Math.min(MAX_BURST.toNanos(), availableNanos + refill);
        refilledNanos = start;
        if (availableNanos <= 0) {
            return Optional.empty();
        }
        String text = explanation.get();
        // A pause of the process must not suppress explanations for forty times as long.
        availableNanos -= Math.min(nanoTime.getAsLong() - start, MAX_BURST.toNanos() / 2);
        return Optional.of(text);
    }
}
