package io.patchbay.wamp.internal;

import io.patchbay.wamp.format.ByteSink;
import io.patchbay.wamp.format.EncodeBudget;
import io.patchbay.wamp.format.EncodeLimitException;
import io.patchbay.wamp.format.ValueReader;

import java.util.Arrays;

/**
 * Back-patches container sizes in binary formats that have a size prefix. Not thread-safe.
 *
 * <p>If a size is not known in advance, the writer emits a one-byte placeholder, which is enough
 * for most containers. Larger sizes are recorded and inserted in a single pass at the end of the
 * document, so each byte moves at most once regardless of nesting.
 */
public final class SizeBackpatcher {
    private static final int INITIAL_CAPACITY = 16;
    private static final int MAX_RETAINED_CAPACITY = 4096;
    private static final int SIZE_KNOWN = -1;

    /** The format-specific encoding of a size that does not fit in the placeholder. */
    public interface Header {
        /** Returns the number of bytes needed in addition to the placeholder. */
        int extraBytes(int size);

        /**
         * Writes the complete header at the index.
         *
         * @param placeholder the original placeholder byte
         */
        void write(byte[] array, int at, byte placeholder, int size);
    }

    private final Header header;
    private final int limit;
    private int depth;

    /** The placeholder offset of each open container, by depth. */
    private final int[] placeholderOffsets = new int[ValueReader.MAX_DEPTH + 1];

    /** The number of values written to each open container, by depth. */
    private final int[] valueCounts = new int[ValueReader.MAX_DEPTH + 1];

    private long[] patches = new long[INITIAL_CAPACITY];
    private int patchCount;

    /**
     * @param limit the smallest size that does not fit in the placeholder
     */
    public SizeBackpatcher(int limit, Header header) {
        this.limit = limit;
        this.header = header;
    }

    /** Counts a value in the current container. */
    public void countValue() {
        valueCounts[depth]++;
    }

    /**
     * Opens a container and counts it as a value of its parent.
     *
     * @param position the offset of its header
     * @param size the size, or a negative value if it is unknown and the header is a placeholder
     */
    public void begin(int position, int size) {
        countValue();
        EncodeLimitException.checkDepth(depth);
        depth++;
        valueCounts[depth] = 0;
        placeholderOffsets[depth] = size < 0 ? position : SIZE_KNOWN;
    }

    /**
     * Closes the current container. Closing the outermost one applies all pending patches.
     *
     * @param tailCount the number of values in addition to those counted
     */
    public void end(ByteSink sink, int tailCount) {
        int start = placeholderOffsets[depth];
        int size = valueCounts[depth] + tailCount;
        depth--;
        if (start != SIZE_KNOWN) {
            if (size < limit) {
                sink.array()[start] |= (byte) size;
            } else {
                addPatch(start, size);
            }
        }
        if (depth == 0) {
            applyPatches(sink);
        }
    }

    /** Clears all state for a new document. */
    public void reset() {
        depth = 0;
        patchCount = 0;
        if (patches.length > MAX_RETAINED_CAPACITY) {
            patches = new long[INITIAL_CAPACITY];
        }
    }

    /**
     * Records a size that does not fit in its placeholder.
     *
     * @param position the offset of the placeholder
     */
    void addPatch(int position, int size) {
        if (patchCount == patches.length) {
            EncodeBudget.chargeCurrent((long) Long.BYTES * patchCount);
            patches = Arrays.copyOf(patches, patchCount * 2);
        }
        patches[patchCount++] = (long) position << Integer.SIZE | size;
    }

    /** Inserts the sizes recorded since the last reset. */
    void applyPatches(ByteSink sink) {
        if (patchCount > 0) {
            Arrays.sort(patches, 0, patchCount);
            expandHeaders(sink, totalExtra());
            reset();
        }
    }

    private int totalExtra() {
        int extra = 0;
        for (int i = 0; i < patchCount; i++) {
            extra += header.extraBytes((int) patches[i]);
        }
        return extra;
    }

    private void expandHeaders(ByteSink sink, int totalExtra) {
        byte[] array = sink.ensureWritable(totalExtra);
        int shift = totalExtra;
        int segmentEnd = sink.length();
        for (int i = patchCount - 1; i >= 0; i--) {
            int position = (int) (patches[i] >>> Integer.SIZE);
            int size = (int) patches[i];
            System.arraycopy(
                    array, position + 1, array, position + 1 + shift, segmentEnd - position - 1);
            shift -= header.extraBytes(size);
            header.write(array, position + shift, array[position], size);
            segmentEnd = position;
        }
        sink.length(sink.length() + totalExtra);
    }
}
