package io.patchbay.bridge.delivery;

import java.time.Duration;

/**
 * Confines probes to short rounds. A probe overtakes records that have failed, so it arrives out of
 * order if the destination recovers at that moment. A round therefore starts only right after a
 * failure. Not thread-safe.
 */
final class ProbeRounds {
    /** How long a round lasts at most, and the minimum time between the starts of two rounds. */
    record Timing(Duration length, Duration interval) {}

    private boolean hasStarted;
    private long endNanos;
    private long nextNanos;

    boolean isDue(long now) {
        return !hasStarted || now - nextNanos >= 0;
    }

    boolean tryStart(Timing timing, long now) {
        if (!isDue(now)) {
            return false;
        }
        hasStarted = true;
        endNanos = now + timing.length.toNanos();
        nextNanos = now + timing.interval.toNanos();
        return true;
    }

    boolean isRunning(long now) {
        return hasStarted && now - endNanos < 0;
    }

    /** Ends the current round, and lets the next one start at any time. */
    void reset() {
        hasStarted = false;
    }

    /** Ends the current round. */
    void end(long now) {
        endNanos = now;
    }
}
