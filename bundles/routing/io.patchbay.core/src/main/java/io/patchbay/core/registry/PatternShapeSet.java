package io.patchbay.core.registry;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * A sorted, reference-counted set of the prefix lengths or wildcard shapes in use. Thread-safe;
 * reads are lock-free.
 */
final class PatternShapeSet {
    private static final long[] NONE = new long[0];

    private final Map<Long, Integer> counts = new HashMap<>();
    private volatile long[] sorted = NONE;

    /** Returns the internal array, which must not be modified. */
    long[] snapshot() {
        return sorted;
    }

    /** Updates the shape's reference count if a pattern was added or removed. */
    void update(long shape, boolean wasPresent, boolean isPresent) {
        if (!wasPresent && isPresent) {
            add(shape);
        } else if (wasPresent && !isPresent) {
            remove(shape);
        }
    }

    private synchronized void add(long shape) {
        if (counts.merge(shape, 1, Integer::sum) == 1) {
            long[] grown = Arrays.copyOf(sorted, sorted.length + 1);
            grown[sorted.length] = shape;
            Arrays.sort(grown);
            sorted = grown;
        }
    }

    private synchronized void remove(long shape) {
        if (counts.merge(shape, -1, Integer::sum) == 0) {
            counts.remove(shape);
            sorted = Arrays.stream(sorted).filter(other -> other != shape).toArray();
        }
    }
}
