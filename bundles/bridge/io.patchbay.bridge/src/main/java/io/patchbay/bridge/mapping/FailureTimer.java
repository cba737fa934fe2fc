package io.patchbay.bridge.mapping;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Decides when a source or sink has failed for so long that it is replaced. Not thread-safe. */
final class FailureTimer {
    private static final Duration MAX_FAILURE_TIME = Duration.ofMinutes(1);

    private final long limitNanos;
    private final BooleanSupplier isLinkHealthy;
    private boolean isFailing;
    private long sinceNanos;

    FailureTimer(Duration connectorTimeout, BooleanSupplier isLinkHealthy) {
        this.limitNanos = Math.min(connectorTimeout.toNanos(), MAX_FAILURE_TIME.toNanos());
        this.isLinkHealthy = isLinkHealthy;
    }

    /** Records the latest outcome. */
    void record(boolean isFailure) {
        if (!isFailing) {
            sinceNanos = System.nanoTime();
        }
        isFailing = isFailure;
    }

    /** Returns whether to replace it now. That would not help while the whole link is failing. */
    boolean isExpired() {
        if (!isFailing || System.nanoTime() - sinceNanos < limitNanos) {
            return false;
        }
        sinceNanos = System.nanoTime();
        return isLinkHealthy.getAsBoolean();
    }
}
