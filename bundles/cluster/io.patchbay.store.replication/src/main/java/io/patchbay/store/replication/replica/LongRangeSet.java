package io.patchbay.store.replication.replica;

import java.util.Arrays;

/** A set of positive integers, stored as ranges because it has few gaps. Immutable. */
final class LongRangeSet {
    static final LongRangeSet EMPTY = new LongRangeSet();

    /** The inclusive start and end of each range, in ascending order. */
    private final long[] bounds;

    private LongRangeSet(long... bounds) {
        this.bounds = bounds;
    }

    /**
     * @param first at least 1, and at most {@code last}
     */
    static LongRangeSet of(long first, long last) {
        return new LongRangeSet(first, last);
    }

    boolean isEmpty() {
        return bounds.length == 0;
    }

    int size() {
        return bounds.length / 2;
    }

    long first(int range) {
        return bounds[2 * range];
    }

    long last(int range) {
        return bounds[2 * range + 1];
    }

    /** Returns the largest element, or 0 if the set is empty. */
    long last() {
        return isEmpty() ? 0 : bounds[bounds.length - 1];
    }

    boolean contains(long number) {
        for (int i = size() - 1; i >= 0; i--) {
            if (number >= first(i)) {
                return number <= last(i);
            }
        }
        return false;
    }

    boolean containsAll(LongRangeSet others) {
        if (this == others) {
            return true;
        }
        int i = 0;
        for (int other = 0; other < others.size(); other++) {
            while (i < size() && last(i) < others.first(other)) {
                i++;
            }
            if (i == size() || first(i) > others.first(other) || last(i) < others.last(other)) {
                return false;
            }
        }
        return true;
    }

    LongRangeSet with(LongRangeSet others) {
        if (containsAll(others)) {
            return this;
        }
        var union = new long[bounds.length + others.bounds.length];
        int length = 0;
        int ownIndex = 0;
        int otherIndex = 0;
        while (ownIndex < size() || otherIndex < others.size()) {
            boolean takeOwn =
                    otherIndex == others.size()
                            || (ownIndex < size() && first(ownIndex) <= others.first(otherIndex));
            long first = takeOwn ? first(ownIndex) : others.first(otherIndex);
            long last = takeOwn ? last(ownIndex++) : others.last(otherIndex++);
            if (length > 0 && first <= union[length - 1] + 1) {
                union[length - 1] = Math.max(union[length - 1], last);
            } else {
                union[length++] = first;
                union[length++] = last;
            }
        }
        return new LongRangeSet(Arrays.copyOf(union, length));
    }

    LongRangeSet without(LongRangeSet others) {
        LongRangeSet remaining = this;
        for (int i = 0; i < others.size() && !remaining.isEmpty(); i++) {
            remaining = remaining.without(others.first(i), others.last(i));
        }
        return remaining;
    }

    LongRangeSet intersect(LongRangeSet others) {
        return without(without(others));
    }

    private LongRangeSet without(long from, long to) {
        var remaining = new long[bounds.length + 2];
        int length = 0;
        for (int i = 0; i < size(); i++) {
            if (first(i) < from) {
                remaining[length++] = first(i);
                remaining[length++] = Math.min(last(i), from - 1);
            }
            if (last(i) > to) {
                remaining[length++] = Math.max(first(i), to + 1);
                remaining[length++] = last(i);
            }
        }
        return length == 0 ? EMPTY : new LongRangeSet(Arrays.copyOf(remaining, length));
    }

    /** Continues a 64-bit hash with the bounds of all ranges. */
    long fingerprint(long seed) {
        long hash = seed;
        for (long bound : bounds) {
            hash = ReplicaDigest.mix(hash + bound);
        }
        return hash;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof LongRangeSet ranges && Arrays.equals(bounds, ranges.bounds);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bounds);
    }

    @Override
    public String toString() {
        return Arrays.toString(bounds);
    }
}
