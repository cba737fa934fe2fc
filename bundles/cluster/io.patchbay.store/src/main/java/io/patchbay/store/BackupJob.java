package io.patchbay.store;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/** The state of a requested backup or restore. Thread-safe. */
final class BackupJob {
    private final String kind;
    final String topicPrefix;
    final Path file;
    final Instant started;
    private volatile @Nullable String outcome;

    /**
     * @param kind the prefix of the reported status
     * @param topicPrefix the prefix of the last component of its event topics
     */
    BackupJob(String kind, String topicPrefix, Path file, Instant started) {
        this.kind = kind;
        this.topicPrefix = topicPrefix;
        this.file = file;
        this.started = started;
    }

    void complete(@Nullable Throwable failure) {
        outcome = failure == null ? "" : String.valueOf(failure.getMessage());
    }

    boolean isDone() {
        return outcome != null;
    }

    /**
     * Returns whether this job concerns the file and has not succeeded, so that the file itself
     * cannot provide the status.
     */
    boolean isRunningOrFailedFor(Path path) {
        return file.equals(path) && !"".equals(outcome);
    }

    Map<String, Object> status() {
        String error = outcome;
        if (error != null) {
            return Map.of(
                    "status", kind + "_failed", "filename", file.toString(), "message", error);
        }
        return Map.of(
                "status", kind + "_in_progress",
                "filename", file.toString(),
                "elapsed_time_secs", Duration.between(started, Instant.now()).toSeconds());
    }
}
