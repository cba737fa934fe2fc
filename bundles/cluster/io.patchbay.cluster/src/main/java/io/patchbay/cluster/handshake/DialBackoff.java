package io.patchbay.cluster.handshake;

import io.patchbay.support.concurrent.Backoff;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Allows one connection attempt per socket address at a time, with growing pauses after failures.
 * Thread-safe.
 */
final class DialBackoff {
    /**
     * Such attempts cost the other node little. The first pauses are negligible, so that a reset
     * stays unnoticed, and the longest one still lets suspended channels resume.
     */
    private static final Backoff AFTER_FAILURE =
            new Backoff(Duration.ofMillis(1), Duration.ofSeconds(2));

    /** A node that accepts a connection but does not complete the handshake is overloaded. */
    private static final Backoff AFTER_TIMEOUT =
            new Backoff(Duration.ofMillis(250), Duration.ofSeconds(15));

    /** The time after which an address that is no longer dialed is forgotten. */
    private static final Duration RETENTION = Duration.ofMinutes(1);

    /** How an attempt has ended. */
    enum Outcome {
        /** A node has accepted the connection, or has asked to retry. */
        ANSWERED,
        FAILED,
        /** The handshake did not complete in time. */
        TIMED_OUT
    }

    private static final class Target {
        boolean isDialing;
        int failures;
        int timeouts;
        long nextNanos;
    }

    private final Map<InetSocketAddress, Target> targets = new HashMap<>();
    private final LongSupplier nanoClock;

    DialBackoff(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** Returns whether an attempt may start. If so, {@link #finish} must follow. */
    synchronized boolean tryStart(InetSocketAddress address) {
        long now = nanoClock.getAsLong();
        targets.values()
                .removeIf(old -> !old.isDialing && now - old.nextNanos > RETENTION.toNanos());
        Target target = targets.get(address);
        if (target != null && (target.isDialing || now - target.nextNanos < 0)) {
            return false;
        }
        targets.computeIfAbsent(address, absent -> new Target()).isDialing = true;
        return true;
    }

    /** Ends an attempt. {@link Outcome#ANSWERED} also applies if the node has connected itself. */
    synchronized void finish(InetSocketAddress address, Outcome outcome) {
        Target target = targets.get(address);
        if (target == null || outcome == Outcome.ANSWERED) {
            targets.remove(address);
            return;
        }
        long pause =
                outcome == Outcome.TIMED_OUT
                        ? AFTER_TIMEOUT.jitteredDelayNanos(++target.timeouts)
                        : AFTER_FAILURE.jitteredDelayNanos(++target.failures);
        target.isDialing = false;
        target.nextNanos = nanoClock.getAsLong() + pause;
    }
}
