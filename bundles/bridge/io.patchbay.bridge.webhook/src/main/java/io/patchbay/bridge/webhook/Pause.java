package io.patchbay.bridge.webhook;

import io.patchbay.support.concurrent.Backoff;

import java.time.Duration;
import java.util.Optional;

/** A time without requests, which grows while the server keeps refusing them. Thread-safe. */
final class Pause {
    private static final Backoff BACKOFF =
            new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(30));

    /** A pause in force. */
    record Remaining(String cause, Duration delay) {}

    private long endNanos = System.nanoTime();
    private String cause = "";
    private int consecutivePauses;

    /** Starts a pause with backoff, unless a concurrent request has already done so. */
    synchronized Remaining start(String newCause) {
        return remaining()
                .orElseGet(
                        () -> {
                            long nanos = BACKOFF.delayNanos(++consecutivePauses);
                            return extend(newCause, Duration.ofNanos(nanos));
                        });
    }

    /** Makes the pause last for at least the given time from now. */
    synchronized Remaining extend(String newCause, Duration delay) {
        long now = System.nanoTime();
        endNanos = now + Math.max(endNanos - now, delay.toNanos());
        cause = newCause;
        return new Remaining(cause, Duration.ofNanos(endNanos - now));
    }

    synchronized Optional<Remaining> remaining() {
        long nanos = endNanos - System.nanoTime();
        return nanos > 0
                ? Optional.of(new Remaining(cause, Duration.ofNanos(nanos)))
                : Optional.empty();
    }

    /** Lets the next pause be the shortest one again. */
    synchronized void resetBackoff() {
        consecutivePauses = 0;
    }
}
