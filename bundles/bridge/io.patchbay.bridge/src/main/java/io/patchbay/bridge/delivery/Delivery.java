package io.patchbay.bridge.delivery;

/** A record in a {@link DeliveryWindow}. Confined to the window's thread, except where noted. */
public final class Delivery<T> {
    final T record;
    final long sequence;
    final KeyQueue<T> queue;
    final FailureModel.History history = new FailureModel.History();

    /** Whether the current attempt was made for a key that had failed. */
    boolean isRetry;

    /** Whether the current attempt overtakes failed records of the same key. */
    boolean isProbe;

    long sentNanos;

    /** The attempts that were given up because of other records. */
    int interruptions;

    Delivery(T record, long sequence, KeyQueue<T> queue) {
        this.record = record;
        this.sequence = sequence;
        this.queue = queue;
    }

    public T record() {
        return record;
    }

    /**
     * Halts this record's key ahead of reporting its failure, so that later records which are
     * already on their way can be skipped. Thread-safe.
     */
    public void haltKey() {
        queue.isHalted = true;
    }

    /** Returns whether sending this record now could overtake one that has failed. Thread-safe. */
    public boolean isKeyHalted() {
        return queue.isHalted;
    }
}
