package io.patchbay.bench.load;

/**
 * Converts Linux clock ticks ({@code USER_HZ}), which are 1/100 s on every architecture that Java
 * supports.
 */
final class Jiffies {
    private static final long NANOS_PER_JIFFY = 10_000_000;

    private Jiffies() {}

    static long toNanos(long jiffies) {
        return jiffies * NANOS_PER_JIFFY;
    }
}
