package io.patchbay.contracts;

import io.patchbay.api.intercept.InterceptedMessage;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/** The violations of one contract on this node. Logs at most one per minute. Thread-safe. */
final class ViolationLog {
    private static final Logger LOG = LoggerFactory.getLogger(ViolationLog.class);
    private static final long LOG_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

    private record Occurrence(Instant time, long session, String message) {}

    private long count;
    private long nextLogNanos = System.nanoTime();
    private @Nullable Occurrence last;

    /**
     * @param problem must not quote the payload
     */
    void add(InterceptedMessage message, Validation mode, String problem) {
        long total = count(new Occurrence(Instant.now(), message.session().id(), problem));
        if (isLogDue()) {
            LOG.warn(
                    "Contract violated by session {} in realm {}: {}; validation is {}, and this contract has {} violations",
                    message.session().id(),
                    message.session().realm(),
                    problem,
                    mode.wireName(),
                    total);
        }
    }

    private synchronized long count(Occurrence occurrence) {
        last = occurrence;
        return ++count;
    }

    private synchronized boolean isLogDue() {
        long now = System.nanoTime();
        boolean isDue = now - nextLogNanos >= 0;
        if (isDue) {
            nextLogNanos = now + LOG_INTERVAL_NANOS;
        }
        return isDue;
    }

    /** Returns the members that a contract has in the management API. */
    synchronized Map<String, Object> toJson() {
        if (last == null) {
            return Map.of("violations", 0L);
        }
        return Map.of(
                "violations",
                count,
                "last_violation",
                Map.of(
                        "time", last.time().toString(),
                        "session", last.session(),
                        "message", last.message()));
    }
}
