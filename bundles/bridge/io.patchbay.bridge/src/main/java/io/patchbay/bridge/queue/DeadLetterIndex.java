package io.patchbay.bridge.queue;

import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The positions of the dead letters in a journal. Adjacent entries form one run, so the size of the
 * index does not depend on their number. Not thread-safe, except for the statistics.
 */
final class DeadLetterIndex {
    /** Maps the start of each run to its end. */
    private final TreeMap<Long, Long> runs = new TreeMap<>();

    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong size = new AtomicLong();

    /** Adds an entry after all others. */
    void add(long start, long end) {
        var last = runs.lastEntry();
        runs.put(last != null && last.getValue() == start ? last.getKey() : start, end);
        bytes.addAndGet(end - start);
        size.incrementAndGet();
    }

    /** Removes an entry that the index contains. */
    void remove(long start, long end) {
        var run = Objects.requireNonNull(runs.floorEntry(start));
        if (run.getKey() == start) {
            runs.remove(start);
        } else {
            runs.put(run.getKey(), start);
        }
        if (end < run.getValue()) {
            runs.put(end, run.getValue());
        }
        bytes.addAndGet(start - end);
        size.decrementAndGet();
    }

    /** Returns whether a position is at or within an entry. */
    boolean covers(long position) {
        var run = runs.floorEntry(position);
        return run != null && position < run.getValue();
    }

    /** Returns the start of the run at or after a position, or {@link Long#MAX_VALUE}. */
    long runStart(long position) {
        Long start = covers(position) ? runs.floorKey(position) : runs.ceilingKey(position);
        return start == null ? Long.MAX_VALUE : start;
    }

    void clear() {
        runs.clear();
        bytes.set(0);
        size.set(0);
    }

    long bytes() {
        return bytes.get();
    }

    int size() {
        return size.intValue();
    }
}
