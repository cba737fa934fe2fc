package io.patchbay.eventlog;

import io.patchbay.spi.history.LogId;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The logs that keep this node from being ready, because another node has more of them.
 * Thread-safe.
 */
final class CopyProgress {
    private final Map<LogId, String> conditions = new LinkedHashMap<>();

    /** Sets what a log is waiting for, or {@code null} if it is complete. */
    synchronized void set(LogId log, @Nullable String condition) {
        if (condition == null) {
            conditions.remove(log);
        } else {
            conditions.put(log, condition);
        }
    }

    synchronized boolean isIncomplete(LogId log) {
        return conditions.containsKey(log);
    }

    /** Names no realm or topic, because readiness can be queried without a login. */
    synchronized Optional<String> unmetCondition() {
        String others =
                conditions.size() > 1 ? " (" + conditions.size() + " logs are incomplete)" : "";
        return conditions.values().stream()
                .findFirst()
                .map(first -> "the event history is " + first + others);
    }
}
