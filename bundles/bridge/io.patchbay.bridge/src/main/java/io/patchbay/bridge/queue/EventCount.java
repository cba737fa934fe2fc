package io.patchbay.bridge.queue;

import io.patchbay.bridge.support.MappingStats;
import io.patchbay.journal.Journal;
import io.patchbay.journal.RangeSet;

/**
 * Counts the unfinished events of a {@link DurableOutbox}, and those that are lost to damage.
 *
 * <p>A hole does not reveal how many events it held. It counts as one lost event when it is
 * skipped. The events that are still unread when the reader reaches the end were lost as well.
 *
 * <p>Guarded by the lock of the outbox, except for {@link #size()}.
 */
final class EventCount {
    private final MappingStats stats;

    /** The holes found on open, whose events are not part of the size. */
    private final RangeSet uncounted = new RangeSet();

    private volatile long size;

    /**
     * The part of the size that has not been read. Negative if a read precedes {@link #onAdded}.
     */
    private long unread;

    /** The position after the last counted event. */
    private long countedEnd;

    /** Starts with the unfinished events that a scan of the whole journal has found. */
    EventCount(Journal journal, long events, MappingStats stats) {
        this.stats = stats;
        journal.holes().forEach(hole -> uncounted.add(hole.start(), hole.end()));
        onAdded(events, journal.end());
        stats.recovered.add(events);
    }

    /** Returns the number of unfinished events, without waiting for the I/O of the outbox. */
    long size() {
        return size;
    }

    void onAdded(long events, long end) {
        resize(events);
        unread += events;
        countedEnd = end;
    }

    void onRead() {
        unread--;
    }

    void onRewound(long events) {
        unread += events;
    }

    /** Counts the unread events as lost if the reader has passed them all. */
    void onReaderAt(long position) {
        if (position >= countedEnd && unread > 0) {
            onLost(unread);
            unread = 0;
        }
    }

    /** Removes events whose outcome the caller counts. */
    void onFinished(long events) {
        resize(-events);
    }

    void onLost(long events) {
        resize(-events);
        stats.droppedCorrupt.add(events);
    }

    /** Adds an event that was in a hole, unless it was counted before the damage. */
    void onFoundInHole(long start, long end) {
        if (uncounted.remove(start, end) > 0) {
            onAdded(1, countedEnd);
            stats.recovered.increment();
        }
    }

    void onHoleSkipped(long start, long end) {
        onFoundInHole(start, end);
        onRead();
        onLost(1);
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // writers hold the lock of the outbox
    private void resize(long events) {
        size += events;
    }
}
