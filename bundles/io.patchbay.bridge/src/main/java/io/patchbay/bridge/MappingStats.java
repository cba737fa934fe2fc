package io.patchbay.bridge;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.LongAdder;

/** The counters and recent errors of a mapping. Thread-safe. */
final class MappingStats {
    /** Events or records received by the mapping. */
    final LongAdder received = new LongAdder();

    final LongAdder delivered = new LongAdder();

    /** Events taken over from the queues of other nodes. */
    final LongAdder takenOver = new LongAdder();

    /** Delivery attempts that failed with a retriable error. */
    final LongAdder retried = new LongAdder();

    /** Events or records sent to the dead-letter queue. */
    final LongAdder failed = new LongAdder();

    /** Events or records excluded by the filter. */
    final LongAdder filtered = new LongAdder();

    final LongAdder looped = new LongAdder();

    /** Drops by reason: full queue, expiry, or a failed at-most-once delivery. */
    final LongAdder droppedFull = new LongAdder();

    final LongAdder droppedExpired = new LongAdder();
    final LongAdder droppedAtMostOnce = new LongAdder();

    private volatile @Nullable ErrorInfo lastError;

    /** The first retriable error since the destination last accepted or rejected a record. */
    private volatile @Nullable ErrorInfo ongoingError;

    /**
     * An error message and its time.
     *
     * @param time milliseconds since the epoch
     */
    record ErrorInfo(String cause, long time) {}

    void recordError(String cause) {
        lastError = new ErrorInfo(cause, System.currentTimeMillis());
    }

    /** Records a retriable failure. */
    void recordRetry(String cause) {
        recordError(cause);
        retried.increment();
        if (ongoingError == null) {
            ongoingError = lastError;
        }
    }

    /** Clears the ongoing error when the destination responds again. */
    void clearOngoingError() {
        if (ongoingError != null) {
            ongoingError = null;
        }
    }

    /**
     * Returns the first error of the current series of retries, or {@code null} if there is none.
     */
    @Nullable ErrorInfo ongoingError() {
        return ongoingError;
    }

    @Nullable ErrorInfo lastError() {
        return lastError;
    }
}
