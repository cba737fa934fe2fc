package io.patchbay.bridge.outbound;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.bridge.queue.Outbox;
import io.patchbay.bridge.support.BufferAccount;
import io.patchbay.spi.trace.Span;
import io.patchbay.wamp.Dict;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * The records of one topic and key, which must be sent in order. Confined to the dispatcher thread.
 */
public final class KeyedSendQueue {
    /** The topic and key within which order is preserved. */
    public record Key(String topic, @Nullable ByteBuffer key) {
        public static Key of(BridgeRecord record) {
            return new Key(
                    record.topic(), record.key() == null ? null : ByteBuffer.wrap(record.key()));
        }
    }

    /** A record and its send state. */
    static final class Item {
        private static final int SPAN_BYTES = 1024;

        final Outbox.Entry entry;
        final BridgeRecord record;
        final KeyedSendQueue queue;
        final long memoryBytes;
        private final @Nullable Span span;
        boolean isDelivered;

        Item(Outbox.Entry entry, BridgeRecord record, KeyedSendQueue queue) {
            Dict details = entry.event().details();
            this.span = RecordTracing.start(record, details);
            this.entry = entry;
            this.record =
                    RecordTracing.withContext(
                            record, span == null ? details : span.inject(details));
            this.queue = queue;
            this.memoryBytes =
                    entry.event().memoryBytes()
                            + BufferAccount.sizeOf(this.record)
                            + (span == null ? 0 : SPAN_BYTES);
        }

        /** Ends the span, which covers all attempts. */
        void endSpan() {
            if (span != null) {
                span.end(isDelivered ? null : "not_delivered");
            }
        }
    }

    final Key key;
    final Deque<Item> pending = new ArrayDeque<>(2);

    /** The records that are in flight or have failed, in send order. */
    private final SequencedSet<Item> sent = new LinkedHashSet<>(2);

    private int inFlight;
    private boolean isFailing;

    /** The number of consecutive failed attempts. */
    int attempts;

    String lastError = "";

    /** The {@link System#nanoTime} of the next retry. Valid while {@code isBackingOff} is set. */
    long retryAtNanos;

    boolean isBackingOff;

    /** The delay that the sink has requested instead of the backoff, or 0. */
    long pauseNanos;

    KeyedSendQueue(Key key) {
        this.key = key;
    }

    boolean isEmpty() {
        return pending.isEmpty() && sent.isEmpty();
    }

    /**
     * Returns the next record to send, or {@code null} if none can be sent now.
     *
     * @param maxInFlight the maximum number of records in flight
     */
    @Nullable Item next(int maxInFlight) {
        if (isBackingOff || isFailing || inFlight >= maxInFlight || pending.isEmpty()) {
            return null;
        }
        Item item = pending.removeFirst();
        sent.add(item);
        inFlight++;
        return item;
    }

    /** Marks an in-flight record as finished. */
    void complete(Item item) {
        inFlight--;
        sent.remove(item);
    }

    /** Resets the attempt count after a successful send, unless a retry is pending. */
    void resetBackoff() {
        if (!isFailing) {
            attempts = 0;
        }
    }

    /** Records a retriable failure of an in-flight record. */
    void markForRetry(String cause) {
        inFlight--;
        attempts += isFailing ? 0 : 1;
        isFailing = true;
        lastError = cause;
    }

    /** Postpones an in-flight record without counting an attempt. */
    void markPaused(long delayNanos) {
        inFlight--;
        isFailing = true;
        pauseNanos = Math.max(pauseNanos, delayNanos);
    }

    /**
     * Moves failed records to the head of the queue in their original order, once none are in
     * flight.
     *
     * @return whether records were requeued
     */
    boolean requeueFailed() {
        if (!isFailing || inFlight > 0) {
            return false;
        }
        isFailing = false;
        while (!sent.isEmpty()) {
            pending.addFirst(sent.removeLast());
        }
        return true;
    }
}
