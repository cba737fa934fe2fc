package io.patchbay.bridge.mapping;

import io.patchbay.bridge.mapping.MappingHealth.State;
import io.patchbay.bridge.support.MappingStats;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/** Derives the state of a mapping from its errors and the changes of its counters. Thread-safe. */
final class HealthMonitor {
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final long COUNTS_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Fewer dead letters are isolated bad records, whatever their share. */
    private static final int MIN_DEAD_LETTERS = 3;

    private final MappingStats stats;

    /** The counters at intervals, from the start of the period in which dead letters count. */
    private final Deque<Counts> history = new ArrayDeque<>();

    private Counts latest;

    /** The number of dead letters at the last delivery. */
    private long failedBeforeDelivery;

    private long finished;
    private long lostBySubscribers;
    private long lastProgressNanos;
    private long lastLossNanos;
    private long lastRunningNanos;

    /**
     * @param error why nothing is delivered, or an empty string
     * @param partialError why a part is not delivered, or an empty string
     * @param hasDeadLetters false once an operator has replayed or purged all of them
     */
    record Sample(
            boolean isPaused,
            String error,
            String partialError,
            boolean hasBacklog,
            boolean hasDeadLetters) {}

    private record Counts(long nanos, long delivered, long failed) {}

    HealthMonitor(MappingStats stats, long now) {
        this.stats = stats;
        this.latest = new Counts(now, stats.delivered.sum(), stats.failed.sum());
        this.history.add(latest);
        this.failedBeforeDelivery = latest.failed;
        this.lostBySubscribers = stats.lostBySubscribers.sum();
        this.lastProgressNanos = now;
        this.lastRunningNanos = now;
        this.lastLossNanos = now - MINUTE_NANOS;
    }

    synchronized MappingHealth update(Sample sample, long now) {
        boolean hasManyDeadLetters = updateDeadLetters(sample.hasDeadLetters, now);
        long nowFinished =
                latest.delivered + latest.failed + stats.filtered.sum() + stats.looped.sum();
        if (sample.isPaused || !sample.hasBacklog || nowFinished > finished) {
            finished = nowFinished;
            lastProgressNanos = now;
        }
        if (stats.lostBySubscribers.sum() > lostBySubscribers) {
            lostBySubscribers = stats.lostBySubscribers.sum();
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
        if (hasManyDeadLetters) {
            return new MappingHealth(
                    State.DEGRADED,
                    "a tenth or more of the recent records have become dead letters; the latest: "
                            + stats.lastDeadLetter,
                    true);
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

    /**
     * Returns whether a tenth of the last minute's records have become dead letters, or the latest
     * few, so that a mapping with little traffic is reported too.
     */
    private boolean updateDeadLetters(boolean hasDeadLetters, long now) {
        var counts = new Counts(now, stats.delivered.sum(), stats.failed.sum());
        if (counts.delivered > latest.delivered || !hasDeadLetters) {
            failedBeforeDelivery = counts.failed;
        }
        latest = counts;
        if (!hasDeadLetters) {
            history.clear();
        }
        if (history.isEmpty() || now - history.getLast().nanos >= COUNTS_INTERVAL_NANOS) {
            history.add(counts);
        }
        while (now - history.getFirst().nanos > MINUTE_NANOS) {
            history.removeFirst();
        }
        long failed = counts.failed - history.getFirst().failed;
        long delivered = counts.delivered - history.getFirst().delivered;
        return (failed >= MIN_DEAD_LETTERS && 10 * failed >= failed + delivered)
                || counts.failed - failedBeforeDelivery >= MIN_DEAD_LETTERS;
    }
}
