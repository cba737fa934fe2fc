package io.patchbay.core.registry;

import io.patchbay.wamp.MatchPolicy;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * URIs and patterns without their text, each with a fixed number of values. Like {@link
 * UriRegistry}, it matches with one lookup per shape in use. Reads are lock-free; writes must be
 * serialized.
 */
public final class FingerprintIndex {
    /** The share of one entry in the trie's objects. */
    private static final int ENTRY_OVERHEAD_BYTES = 4;

    private static final int SHAPE_BYTES = 96;

    private final int width;
    private final FingerprintTrie records;
    private final PatternShapeSet shapes = new PatternShapeSet();
    private volatile int size;

    /**
     * @param values the number of values per entry
     */
    public FingerprintIndex(int values) {
        this.width = 1 + values;
        this.records = new FingerprintTrie(width);
    }

    public int size() {
        return size;
    }

    public boolean contains(UriPattern pattern) {
        return records.contains(pattern.fingerprint());
    }

    /** Returns the values of a pattern, or {@code null} if it is absent. */
    public long @Nullable [] get(UriPattern pattern) {
        long[] record = records.get(pattern.fingerprint());
        return record == null ? null : Arrays.copyOfRange(record, 1, width);
    }

    /** Returns the number of bytes that an absent pattern would add. */
    public long bytesToAdd(UriPattern pattern) {
        boolean addsShape =
                pattern.match() != MatchPolicy.EXACT
                        && Arrays.binarySearch(shapes.snapshot(), pattern.shape()) < 0;
        return (long) width * Long.BYTES + ENTRY_OVERHEAD_BYTES + (addsShape ? SHAPE_BYTES : 0);
    }

    /** Adds a pattern or replaces its values. */
    public void put(UriPattern pattern, long... values) {
        boolean wasPresent = contains(pattern);
        var record = new long[width];
        record[0] = pattern.fingerprint();
        System.arraycopy(values, 0, record, 1, values.length);
        records.put(record);
        if (!wasPresent) {
            count(pattern, true);
        }
    }

    /** Removes a pattern and returns whether it was present. */
    public boolean remove(UriPattern pattern) {
        boolean wasPresent = contains(pattern);
        if (wasPresent) {
            records.remove(pattern.fingerprint());
            count(pattern, false);
        }
        return wasPresent;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // writes are serialized
    private void count(UriPattern pattern, boolean isAdded) {
        size += isAdded ? 1 : -1;
        if (pattern.match() != MatchPolicy.EXACT) {
            shapes.update(pattern.shape(), !isAdded, isAdded);
        }
    }

    /**
     * Tests the matching entries in the order of {@link UriRegistry#bestMatch}, and returns the
     * first that passes, or {@code null}.
     */
    public @Nullable UriPattern findMatch(MatchCandidates candidates, Predicate<UriPattern> test) {
        if (size == 0) {
            return null;
        }
        if (contains(candidates.exact()) && test.test(candidates.exact())) {
            return candidates.exact();
        }
        List<UriPattern> patterns = candidates.patterns(shapes.snapshot());
        for (int i = 0; i < patterns.size(); i++) {
            UriPattern pattern = patterns.get(i);
            if (contains(pattern) && test.test(pattern)) {
                return pattern;
            }
        }
        return null;
    }
}
