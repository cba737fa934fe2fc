package io.patchbay.testsupport;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.Objects;

/**
 * Measures the bytes that survive a full collection. The result is exact for the serial collector
 * with {@code -XX:MarkSweepDeadRatio=0}.
 */
public final class LiveHeap {
    private LiveHeap() {}

    /** Measures this process. */
    public static long bytes() {
        return of(ManagementFactory.getMemoryMXBean(), ManagementFactory.getMemoryPoolMXBeans());
    }

    /** Measures the process of the given beans. */
    public static long of(MemoryMXBean memory, List<MemoryPoolMXBean> pools) {
        memory.gc();
        return pools.stream()
                .map(MemoryPoolMXBean::getCollectionUsage)
                .filter(Objects::nonNull)
                .mapToLong(MemoryUsage::getUsed)
                .sum();
    }
}
