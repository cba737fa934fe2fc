package io.patchbay.bridge.delivery;

import io.patchbay.api.bridge.SendResult.Failure;

import org.jspecify.annotations.Nullable;

/** A record in a {@link DeliveryWindow}. Confined to the window's thread, except where noted. */
public final class Delivery<T> {
    final T record;
    final long sequence;
    final KeyQueue<T> queue;

    /** The neighbors in the {@link KeyQueue}. */
    @Nullable Delivery<T> previous;

    @Nullable Delivery<T> next;

    /** The result of the last attempt that counts, or {@code null} before it. */
    @Nullable Failure failure;

    int failures;

    /** The attempts that were given up because of other records. */
    int interruptions;

    /** Whether the current attempt was made for a key that had failed. */
    boolean isRetry;

    long sentNanos;

    /** Whether the record has left the window. An attempt may still be in flight. */
    boolean isFinished;

    Delivery(T record, long sequence, KeyQueue<T> queue) {
        this.record = record;
        this.sequence = sequence;
        this.queue = queue;
    }

    public T record() {
        return record;
    }

    /** Returns whether an earlier attempt of the record has failed. */
    public boolean hasFailed() {
        return failure != null;
    }

    /** Returns whether the record was skipped or withdrawn while its attempt was in flight. */
    public boolean isFinished() {
        return isFinished;
    }

    /**
     * Halts this record's key ahead of reporting its failure, so that later records which are
     * already on their way can be skipped. Thread-safe while the attempt is in flight.
     */
    public void haltKey() {
        queue.state = KeyQueue.State.HALTED;
    }

    /** Returns whether sending this record now could overtake one that has failed. Thread-safe. */
    public boolean isKeyHalted() {
        return queue.state != KeyQueue.State.SENDING;
    }
}
