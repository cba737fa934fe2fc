package io.patchbay.bridge.delivery;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/** Derives what operators are told from the results in a window. Not thread-safe. */
final class StallTracker {
    /** Shorter stalls are ordinary retries. */
    private static final long THRESHOLD_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** How long a topic is reported after its last record has become a dead letter. */
    private static final long FAULT_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Fewer dead letters in a row are isolated bad records. */
    private static final int DEAD_LETTER_THRESHOLD = 3;

    private static final int MAX_TOPICS = 16;

    /** The dead letters of a topic since its last success. */
    private record TopicFault(String cause, long count, boolean isRefused, long nanos) {}

    /** When the first key got stuck after the last success, if any did. */
    private @Nullable Long failingSinceNanos;

    private final SequencedMap<String, TopicFault> faults = new LinkedHashMap<>();
    private boolean hasSucceeded;
    private int discardedInRow;
    private String discardCause = "";
    private long deadLettersInRow;
    private String deadLetterCause = "";

    void onSuccess(String topic) {
        hasSucceeded = true;
        failingSinceNanos = null;
        discardedInRow = 0;
        discardCause = "";
        deadLettersInRow = 0;
        faults.remove(topic);
    }

    void onKeyStuck(long now) {
        if (failingSinceNanos == null) {
            failingSinceNanos = now;
        }
    }

    /** Records that a record has left the window undelivered, and so no longer shows as stuck. */
    void onDiscarded(String cause, boolean isLost) {
        if (++discardedInRow > FailureModel.MAX_REJECTIONS || isLost) {
            discardCause = cause;
        }
    }

    /** Records a dead letter for which no success shows that the destination works. */
    void onUnprovenDeadLetter(String cause) {
        deadLettersInRow++;
        deadLetterCause = cause;
    }

    void onFaulty(String topic, String cause, boolean isRefused, long now) {
        TopicFault previous = faults.get(topic);
        faults.putLast(
                topic,
                new TopicFault(cause, previous == null ? 1 : previous.count + 1, isRefused, now));
        if (faults.size() > MAX_TOPICS) {
            faults.pollFirstEntry();
        }
    }

    /** Describes the stuck records, unless it is too early to report them. */
    @Nullable Stall describe(String cause, long stuckNanos, boolean isWindowUsedUp, long now) {
        // Without any success, as after an edit that did not help, nothing suggests that data
        // flows.
        if (hasSucceeded && stuckNanos < THRESHOLD_NANOS) {
            return describeDiscarded(now);
        }
        if (isWindowUsedUp) {
            return new Stall(cause + "; the window is used up, so all later records wait", false);
        }
        return new Stall(
                cause,
                hasSucceeded
                        && (failingSinceNanos == null
                                || now - failingSinceNanos < THRESHOLD_NANOS));
    }

    /** Describes the records that were recently given up, if they point to a lasting fault. */
    @Nullable Stall describeDiscarded(long now) {
        if (!discardCause.isEmpty()) {
            return new Stall(discardCause, false);
        }
        if (deadLettersInRow >= DEAD_LETTER_THRESHOLD) {
            return new Stall(deadLetterCause + "; the latest records are all dead letters", true);
        }
        return faults.values().stream()
                .filter(fault -> now - fault.nanos < FAULT_NANOS)
                .filter(fault -> fault.isRefused || fault.count >= DEAD_LETTER_THRESHOLD)
                .map(fault -> new Stall(fault.cause + "; its records become dead letters", true))
                .findFirst()
                .orElse(null);
    }
}
