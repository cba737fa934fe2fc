package io.patchbay.eventlog;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/** Bounds the heap of the indexes of all logs. Confined to the thread of the logs. */
final class IndexMemory {
    private final long limitBytes;
    private final Map<Index, Long> sizes = new HashMap<>();
    private long usedBytes;

    /** An index that can do with less memory. */
    interface Index {
        /** Frees memory, and reports the new size. */
        void shrink();
    }

    IndexMemory(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    void setSize(Index index, long bytes) {
        Long previous = bytes == 0 ? sizes.remove(index) : sizes.put(index, bytes);
        usedBytes += bytes - (previous == null ? 0 : previous);
    }

    /** Shrinks the largest indexes first, so that one realm does not displace the others. */
    void enforceLimit() {
        while (usedBytes > limitBytes) {
            Collections.max(sizes.entrySet(), Map.Entry.comparingByValue()).getKey().shrink();
        }
    }
}
