package io.patchbay.bridge;

import io.patchbay.bridge.mapping.RunningMapping;
import io.patchbay.bridge.support.MappingStats;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Finds the mappings that make no progress, whatever their connector and direction. Not
 * thread-safe.
 */
final class ProgressMonitor {

    /** Outlasts the errors of a start or a redeployment. */
    private static final long ERROR_GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long STALL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private Map<String, Progress> previous = Map.of();

    /**
     * @param needsOperator whether the error is known to be permanent
     * @param backlog the number of queued events and unread records
     * @param completed the number of events and records that were processed
     */
    record Sample(
            String mapping, String error, boolean needsOperator, long backlog, long completed) {

        static Sample of(RunningMapping mapping) {
            MappingStats stats = mapping.stats;
            return new Sample(
                    mapping.spec().name(),
                    // A mapping that drops everything has neither a backlog nor retries.
                    stats.isDropping() ? mapping.currentOrRecentError() : mapping.currentError(),
                    !mapping.blockingError().isEmpty(),
                    mapping.queueDepth().size() + mapping.lag(),
                    stats.delivered.sum()
                            + stats.failed.sum()
                            + stats.filtered.sum()
                            + stats.looped.sum());
        }
    }

    private record Progress(long completed, long movedNanos, long healthyNanos) {}

    /** Returns the cause for each blocked mapping. Mappings without a sample are forgotten. */
    Map<String, String> update(List<Sample> samples, long nowNanos) {
        var current = new HashMap<String, Progress>();
        var blocked = new HashMap<String, String>();
        for (Sample sample : samples) {
            Progress last =
                    previous.getOrDefault(
                            sample.mapping, new Progress(sample.completed, nowNanos, nowNanos));
            long moved =
                    sample.backlog == 0 || sample.completed != last.completed
                            ? nowNanos
                            : last.movedNanos;
            long healthy = sample.error.isEmpty() ? nowNanos : last.healthyNanos;
            current.put(sample.mapping, new Progress(sample.completed, moved, healthy));
            if (sample.needsOperator
                    || nowNanos - healthy >= ERROR_GRACE_NANOS
                    || nowNanos - moved >= STALL_NANOS) {
                blocked.put(
                        sample.mapping,
                        sample.error.isEmpty()
                                ? "nothing of its backlog has been delivered for a minute"
                                : sample.error);
            }
        }
        previous = current;
        return blocked;
    }
}
