package io.patchbay.bridge.queue;

import io.patchbay.support.disk.Disk;
import io.patchbay.support.disk.Disk.Purpose;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;

/**
 * The queue of events that a mapping has yet to send. One thread adds events and another reads and
 * acknowledges them. Any thread may query the statistics.
 */
public interface Outbox extends AutoCloseable {
    /** An event that has been read. It remains in the outbox until it is acknowledged. */
    final class Entry {
        /** The links and the start position are maintained by {@link InFlightEntries}. */
        @Nullable Entry previous;

        @Nullable Entry next;
        long start;
        final long end;

        /** The checksum of the record, for {@link FinishedRanges}. */
        long checksum;

        volatile boolean isAcknowledged;
        private final long sequence;
        private final String id;
        private final QueuedEvent event;

        Entry(String id, long end, long sequence, QueuedEvent event) {
            this.id = id;
            this.end = end;
            this.sequence = sequence;
            this.event = event;
        }

        /** Returns a unique event ID that is stable across restarts. */
        public String id() {
            return id;
        }

        /**
         * Returns a number that increases by one per event in queue order, including the finished
         * events that are skipped. Only differences are stable across restarts.
         */
        public long sequence() {
            return sequence;
        }

        public QueuedEvent event() {
            return event;
        }

        /** Returns whether the entry was acknowledged or dropped. */
        public boolean isAcknowledged() {
            return isAcknowledged;
        }
    }

    /** Appends events. A durable outbox has persisted them when this method returns. */
    void add(List<QueuedEvent> events) throws IOException;

    /** Returns the next entry, or {@code null} if there is none. */
    default @Nullable Entry next() throws IOException {
        return next(bytes -> true);
    }

    /**
     * Like {@link #next()}, but returns {@code null} unless the event's approximate size is
     * admitted before it is read.
     */
    @Nullable Entry next(LongPredicate admission) throws IOException;

    /**
     * Forgets all in-flight entries, so that their events are read again. An at-most-once outbox
     * discards them instead.
     *
     * @return the number of entries discarded
     */
    int rewind() throws IOException;

    /**
     * Marks an entry as no longer needing delivery.
     *
     * @return false if the entry was already dropped, and has therefore been counted
     */
    boolean acknowledge(Entry entry);

    /**
     * Returns the number of bytes that the outbox may currently hold, given its configured limit.
     */
    default long capacity(long maxBytes) {
        return maxBytes;
    }

    /** Returns whether the empty outbox takes events that exceed its capacity. */
    default boolean acceptsOversized(long bytes) {
        return true;
    }

    /** Returns the size in bytes that dropping the oldest events must maintain. */
    default long capacityWhenDropping(long maxBytes) {
        return capacity(maxBytes);
    }

    /**
     * Sets the listener for freed capacity. It runs under the outbox's lock, and must not block.
     */
    void setCapacityListener(Runnable listener);

    /** Declares the configured size limit to the disk budget, if the outbox uses a disk. */
    default void setLimit(long bytes) {}

    /** Reserves the disk space that events need, or returns {@code null}. Does not block. */
    default Disk.@Nullable Lease tryReserve(long bytes, Purpose purpose) {
        return () -> {};
    }

    /** Counts events for which {@link #tryReserve} has failed, and returns the reason. */
    default String refuse(long events) {
        return "the queue is full";
    }

    /** Frees the disk space of acknowledged events. Requires the adding thread. */
    default void reclaimSpace() throws IOException {}

    /** Returns whether the disk has stopped responding. Does not block. */
    default boolean isStalled() {
        return false;
    }

    /** Fails a future if the disk stalls before it completes. Does not block. */
    default void failOnStall(CompletableFuture<?> result) {}

    /** Persists the acknowledged position. */
    void checkpoint() throws IOException;

    /**
     * Drops the oldest events to free the given number of bytes.
     *
     * @return the number of events dropped
     */
    int dropOldest(long bytes) throws IOException;

    /** Returns the queue size in bytes, including in-flight entries. */
    long bytes();

    /**
     * Returns the publication time of the oldest unacknowledged event in epoch milliseconds, or 0
     * if there is none.
     */
    long oldestTimestamp();

    /** Returns the number of unacknowledged events. */
    long size();

    @Override
    void close() throws IOException;
}
