package io.patchbay.bridge.delivery;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

/** Derives what operators are told from the results in a window. Not thread-safe. */
final class StallTracker {
    /** Shorter stalls are ordinary retries. */
    private static final long THRESHOLD_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** How long a refused topic is reported after its last record has become a dead letter. */
    private static final long REFUSAL_NANOS = TimeUnit.SECONDS.toNanos(30);

    private record Refusal(String topic, String cause, long nanos) {}

    /** When the first key got stuck after the last success, if any did. */
    private @Nullable Long failingSinceNanos;

    private @Nullable Refusal refusal;
    private int discardedInRow;
    private String discardCause = "";

    void onSuccess(String topic) {
        failingSinceNanos = null;
        discardedInRow = 0;
        discardCause = "";
        if (refusal != null && refusal.topic.equals(topic)) {
            refusal = null;
        }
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

    void onRefused(String topic, String cause, long now) {
        refusal = new Refusal(topic, cause, now);
    }

    /** Describes the stuck records, unless it is too early to report them. */
    @Nullable Stall describe(String cause, long stuckNanos, boolean isWindowUsedUp, long now) {
        if (stuckNanos < THRESHOLD_NANOS) {
            return describeDiscarded(now);
        }
        if (isWindowUsedUp) {
            return new Stall(cause + "; the window is used up, so all later records wait", false);
        }
        return new Stall(
                cause, failingSinceNanos == null || now - failingSinceNanos < THRESHOLD_NANOS);
    }

    /** Describes the records that were recently given up, if they point to a lasting fault. */
    @Nullable Stall describeDiscarded(long now) {
        if (!discardCause.isEmpty()) {
            return new Stall(discardCause, false);
        }
        return refusal != null && now - refusal.nanos < REFUSAL_NANOS
                ? new Stall(refusal.cause + "; its records become dead letters", true)
                : null;
    }
}
