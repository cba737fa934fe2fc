package io.patchbay.core.runtime;

import java.time.Instant;

/** The wall clock in microseconds since the epoch, used to order events across nodes. */
public final class WallClock {
    private WallClock() {}

    public static long nowMicros() {
        Instant now = Instant.now();
        return now.getEpochSecond() * 1_000_000 + now.getNano() / 1000;
    }
}
