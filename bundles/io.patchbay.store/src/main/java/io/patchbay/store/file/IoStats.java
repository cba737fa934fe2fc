package io.patchbay.store.file;

import java.util.concurrent.atomic.LongAdder;

/** Write and fsync counters of a data file. Thread-safe. */
public final class IoStats {
    public final LongAdder writes = new LongAdder();
    public final LongAdder bytes = new LongAdder();
    public final LongAdder syncs = new LongAdder();
    public final LongAdder syncNanos = new LongAdder();

    IoStats() {}
}
