package io.patchbay.bridge.support;

import io.patchbay.support.metrics.LatencyHistogram;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.LongAdder;

/**
 * The counters and recent errors of a mapping. Each event or record that is {@link #received} or
 * {@link #recovered} is either still queued or counted in exactly one outcome. Thread-safe.
 */
public final class MappingStats {
    /** Events or records received by the mapping. */
    public final LongAdder received = new LongAdder();

    /** Events found in the queue on disk when it was opened. */
    public final LongAdder recovered = new LongAdder();

    /**
     * Events and records that left the mapping without a result and are kept elsewhere: at the
     * broker for redelivery, on disk when the queue was closed, or by the node that took them over.
     */
    public final LongAdder returned = new LongAdder();

    public final LongAdder delivered = new LongAdder();

    /** The time from the publication of an event, or the arrival of a record, to its delivery. */
    public final LatencyHistogram deliveryDurations = new LatencyHistogram();

    /** Events taken over from the queues of other nodes. */
    public final LongAdder takenOver = new LongAdder();

    /** Delivery attempts that failed with a retriable error. */
    public final LongAdder retried = new LongAdder();

    /** Events or records sent to the dead-letter queue. */
    public final LongAdder failed = new LongAdder();

    /** Events or records excluded by the filter, or withheld by their publisher. */
    public final LongAdder filtered = new LongAdder();

    public final LongAdder looped = new LongAdder();

    /** Drops by reason: full queue, expiry, or a failed at-most-once delivery. */
    public final LongAdder droppedFull = new LongAdder();

    public final LongAdder droppedExpired = new LongAdder();
    public final LongAdder droppedAtMostOnce = new LongAdder();

    /**
     * Queued events lost to disk damage. A lower bound, because their number is not always known.
     */
    public final LongAdder droppedCorrupt = new LongAdder();

    /** Records that the connector reports as lost. They were never {@link #received}. */
    public final LongAdder droppedUnread = new LongAdder();

    /**
     * Events that subscribers on this node lost, per subscriber. They count as {@link #delivered}.
     */
    public final LongAdder lostBySubscribers = new LongAdder();

    /** Replies to requests: sent with a result, sent with an error, or not sent. */
    public final LongAdder resultReplies = new LongAdder();

    public final LongAdder errorReplies = new LongAdder();
    public final LongAdder failedReplies = new LongAdder();

    /** The destination and cause of the latest dead letter. */
    public volatile String lastDeadLetter = "";

    private volatile @Nullable ErrorInfo lastError;

    private volatile long deliveredAtLastError;

    /**
     * An error message and its time.
     *
     * @param time milliseconds since the epoch
     */
    public record ErrorInfo(String cause, long time) {}

    public void recordError(String cause) {
        deliveredAtLastError = delivered.sum();
        lastError = new ErrorInfo(cause, System.currentTimeMillis());
    }

    /** Returns whether something has been delivered, and nothing has failed since. */
    public boolean isDelivering() {
        return delivered.sum() > deliveredAtLastError;
    }

    public @Nullable ErrorInfo lastError() {
        return lastError;
    }
}
