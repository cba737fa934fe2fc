package io.patchbay.support.log;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.spi.LoggingEventBuilder;

import java.util.function.LongSupplier;

/**
 * Logs structured warnings that a peer can trigger at will. In each minute, it writes at most
 * {@value #MAX_PER_SUBJECT} lines per source and subject, {@value #MAX_PER_SOURCE} per source and
 * {@value #MAX_TOTAL} in total, so that one repeated failure does not hide the others. The next
 * line reports the number of omitted ones in the field {@code suppressed}. Thread-safe.
 */
public final class RateLimitedLog {
    private static final int MAX_PER_SUBJECT = 5;
    private static final int MAX_PER_SOURCE = 30;
    private static final int MAX_TOTAL = 300;

    private final Logger log;
    private final LongSupplier nanoTime;
    private final LogThrottle bySource = new LogThrottle(MAX_PER_SOURCE, MAX_TOTAL);
    private final LogThrottle bySubject = new LogThrottle(MAX_PER_SUBJECT, MAX_TOTAL);

    /** Holds only the hash of the subject, whose size a peer controls. */
    private record Key(Object source, int subjectHash) {}

    public RateLimitedLog(Logger log) {
        this(log, System::nanoTime);
    }

    RateLimitedLog(Logger log, LongSupplier nanoTime) {
        this.log = log;
        this.nanoTime = nanoTime;
    }

    /**
     * Logs a warning unless a limit has been reached.
     *
     * @param source the origin of the event, such as a client address
     * @param subject distinguishes the events of a source, such as a username
     * @param message constant text
     * @param fields alternating names and values; see {@link LogFields#add}
     */
    public void warn(Object source, Object subject, String message, @Nullable Object... fields) {
        if (log.isWarnEnabled() && tryAcquire(source, new Key(source, subject.hashCode()))) {
            long omitted = bySource.takeSuppressed() + bySubject.takeSuppressed();
            LoggingEventBuilder line = LogFields.add(log.atWarn(), fields);
            (omitted == 0 ? line : line.addKeyValue("suppressed", omitted)).log(message);
        }
    }

    /** An omitted line counts against neither limit, so that it does not hide other lines. */
    private synchronized boolean tryAcquire(Object source, Key subject) {
        long now = nanoTime.getAsLong();
        if (!bySubject.hasRoom(subject, now)) {
            return bySubject.tryAcquire(subject, now); // counts the omission
        }
        return bySource.tryAcquire(source, now) && bySubject.tryAcquire(subject, now);
    }
}
