package io.patchbay.core.runtime;

import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;

/** The wall clock in microseconds since the epoch, used to order events across nodes. */
public final class WallClock {
    private static final AtomicLong LAST = new AtomicLong();

    private WallClock() {}

    /** Returns a value greater than all earlier ones, even if the system clock is set back. */
    public static long nowMicros() {
        Instant now = Instant.now();
        long micros = now.getEpochSecond() * 1_000_000 + now.getNano() / 1000;
        return LAST.updateAndGet(last -> Math.max(last + 1, micros));
    }
}
