package io.patchbay.bridge;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Logs mapping errors that persist for five seconds. Suppresses repeats of the same error and logs
 * at most one error per mapping in that interval. Not thread-safe.
 */
final class MappingErrorLogger {
    static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final BiConsumer<String, String> log;
    private final Map<String, LoggedError> lastLogged = new HashMap<>();

    private record LoggedError(String cause, long time) {}

    /**
     * Creates a logger.
     *
     * @param log receives the mapping name and the error message
     */
    MappingErrorLogger(BiConsumer<String, String> log) {
        this.log = log;
    }

    /**
     * Records the current state of a mapping. Must be called periodically.
     *
     * @param cause the current error, or an empty string if there is none
     * @param now the current time in nanoseconds
     */
    void update(String mapping, String cause, long now) {
        if (cause.isEmpty()) {
            lastLogged.remove(mapping);
            return;
        }
        LoggedError previous = lastLogged.computeIfAbsent(mapping, key -> new LoggedError("", now));
        if (!cause.equals(previous.cause) && now - previous.time >= LOG_INTERVAL_NANOS) {
            lastLogged.put(mapping, new LoggedError(cause, now));
            log.accept(mapping, cause);
        }
    }
}
