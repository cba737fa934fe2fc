package io.patchbay.journal;

import io.patchbay.support.disk.Range;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/** Disjoint ranges of positions. Thread-safe. */
public final class RangeSet {
    /** Bounds the memory for a disk that is damaged throughout. Further ranges join a neighbor. */
    private static final int MAX_RANGES = 16_384;

    private final TreeMap<Long, Range> byEnd = new TreeMap<>();
    private volatile long bytes;

    /** Adds positions, and returns how many were new. */
    public synchronized long add(long start, long end) {
        if (start >= end) {
            return 0;
        }
        long before = bytes;
        long from = start;
        long to = end;
        if (byEnd.size() >= MAX_RANGES) {
            from = Objects.requireNonNullElse(byEnd.floorKey(start), start);
        }
        for (Range next = firstAfter(from - 1);
                next != null && next.start() <= to;
                next = firstAfter(from - 1)) {
            from = Math.min(from, next.start());
            to = Math.max(to, next.end());
            delete(next);
        }
        insert(from, to);
        return bytes - before;
    }

    /** Removes positions, and returns how many were present. */
    public synchronized long remove(long start, long end) {
        long before = bytes;
        for (Range next = firstAfter(start);
                next != null && next.start() < end;
                next = firstAfter(start)) {
            delete(next);
            insert(next.start(), start);
            insert(end, next.end());
        }
        return before - bytes;
    }

    private synchronized void insert(long start, long end) {
        if (start < end) {
            byEnd.put(end, new Range(start, end));
            bytes += end - start;
        }
    }

    private synchronized void delete(Range range) {
        byEnd.remove(range.end());
        bytes -= range.bytes();
    }

    /** Returns the first range that ends after a position, or {@code null}. */
    @Nullable Range firstAfter(long position) {
        if (bytes == 0) {
            return null; // readers ask for every record
        }
        synchronized (this) {
            var entry = byEnd.higherEntry(position);
            return entry == null ? null : entry.getValue();
        }
    }

    /** Returns the ranges in ascending order. */
    public synchronized List<Range> toList() {
        return List.copyOf(byEnd.values());
    }

    long bytes() {
        return bytes;
    }
}
