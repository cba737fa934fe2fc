package io.patchbay.bench.load;

import java.util.OptionalLong;

/**
 * Measures the growth of the router's live heap since construction. Reports nothing if the router
 * is not a JVM.
 */
final class HeapGrowth {
    private final OptionalLong jvmPid;
    private final long baselineBytes;

    HeapGrowth(RouterProcess router) {
        jvmPid = router.jvmPid();
        baselineBytes = liveBytes();
    }

    private long liveBytes() {
        return jvmPid.isPresent() ? LiveHeap.bytes(jvmPid.getAsLong()) : 0;
    }

    /** Reports the heap growth in bytes, divided by {@code count}. */
    void report(Report report, String name, int count) {
        if (jvmPid.isPresent()) {
            report.put(name, (double) (liveBytes() - baselineBytes) / count);
        }
    }
}
