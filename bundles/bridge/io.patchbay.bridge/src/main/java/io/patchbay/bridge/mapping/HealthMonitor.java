package io.patchbay.bridge.mapping;

import io.patchbay.bridge.mapping.MappingHealth.State;

import java.util.concurrent.TimeUnit;

/** Derives the state of a mapping from its errors and the changes of its counters. Thread-safe. */
final class HealthMonitor {
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private long finished;
    private long lostBySubscribers;
    private long lastProgressNanos;
    private long lastLossNanos;
    private long lastRunningNanos;

    /**
     * @param error why nothing is delivered, or an empty string
     * @param partialError why a part is not delivered, or an empty string
     * @param finished the number of events and records that have a result
     */
    record Sample(
            boolean isPaused,
            String error,
            String partialError,
            boolean hasBacklog,
            long finished,
            long lostBySubscribers) {}

    HealthMonitor(long lostBySubscribers, long now) {
        this.lostBySubscribers = lostBySubscribers;
        this.lastProgressNanos = now;
        this.lastRunningNanos = now;
        this.lastLossNanos = now - MINUTE_NANOS;
    }

    synchronized MappingHealth update(Sample sample, long now) {
        if (sample.isPaused || !sample.hasBacklog || sample.finished > finished) {
            finished = sample.finished;
            lastProgressNanos = now;
        }
        if (sample.lostBySubscribers > lostBySubscribers) {
            lostBySubscribers = sample.lostBySubscribers;
            lastLossNanos = now;
        }
        boolean isLasting = now - lastRunningNanos >= GRACE_NANOS;
        if (sample.isPaused) {
            return new MappingHealth(
                    State.PAUSED,
                    sample.error.isEmpty() ? sample.partialError : sample.error,
                    true);
        }
        if (!sample.error.isEmpty()) {
            String error =
                    sample.partialError.isEmpty() || sample.partialError.equals(sample.error)
                            ? sample.error
                            : sample.error + "; " + sample.partialError;
            return new MappingHealth(State.FAILING, error, isLasting);
        }
        if (!sample.partialError.isEmpty()) {
            return new MappingHealth(State.DEGRADED, sample.partialError, true);
        }
        if (now - lastProgressNanos >= MINUTE_NANOS) {
            return new MappingHealth(
                    State.FAILING, "nothing of its backlog has been delivered for a minute", true);
        }
        if (now - lastLossNanos < MINUTE_NANOS) {
            return new MappingHealth(
                    State.DEGRADED,
                    "slow subscribers have lost events in the last minute; set rate_max, or use wamp_call",
                    true);
        }
        lastRunningNanos = now;
        return new MappingHealth(State.RUNNING, "", true);
    }
}
