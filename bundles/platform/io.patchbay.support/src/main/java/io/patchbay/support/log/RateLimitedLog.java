package io.patchbay.support.log;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.spi.LoggingEventBuilder;
import org.slf4j.spi.NOPLoggingEventBuilder;

import java.util.function.LongSupplier;

/**
 * Logs what a peer or a lasting fault can trigger at will. It limits the lines per minute for each
 * subject, for each source and in total, so that one repeated failure does not hide the others. The
 * next line reports the number of omitted ones in the field {@code suppressed}. Thread-safe.
 */
public final class RateLimitedLog {
    private static final int MAX_PER_SUBJECT = 5;
    private static final int MAX_PER_SOURCE = 30;
    private static final int MAX_TOTAL = 300;

    private final Logger log;
    private final LongSupplier nanoTime;
    private final LogThrottle bySource;
    private final LogThrottle bySubject;

    /** Holds only the hash of the subject, whose size a peer controls. */
    private record Key(Object source, int subjectHash) {}

    /**
     * Allows {@value #MAX_PER_SUBJECT} lines per subject, {@value #MAX_PER_SOURCE} per source and
     * {@value #MAX_TOTAL} in total.
     */
    public RateLimitedLog(Logger log) {
        this(log, MAX_PER_SUBJECT, MAX_TOTAL);
    }

    /** Allows the given positive numbers of lines per minute. */
    public RateLimitedLog(Logger log, int maxPerSubject, int maxTotal) {
        this(log, maxPerSubject, maxTotal, System::nanoTime);
    }

    RateLimitedLog(Logger log, int maxPerSubject, int maxTotal, LongSupplier nanoTime) {
        this.log = log;
        this.nanoTime = nanoTime;
        this.bySource = new LogThrottle(Math.max(MAX_PER_SOURCE, maxPerSubject), maxTotal);
        this.bySubject = new LogThrottle(maxPerSubject, maxTotal);
    }

    /**
     * Starts a warning, which is discarded if a limit has been reached.
     *
     * @param subject what the line is about, such as a mapping or a client address
     */
    public LoggingEventBuilder atWarn(Object subject) {
        return limit(log.atWarn(), subject);
    }

    /** Like {@link #atWarn}, for an error. */
    public LoggingEventBuilder atError(Object subject) {
        return limit(log.atError(), subject);
    }

    /** Like {@link #atWarn}, for a line of any level and logger. */
    public LoggingEventBuilder limit(LoggingEventBuilder line, Object subject) {
        return limit(line, subject.hashCode(), subject);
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
        LoggingEventBuilder line = limit(log.atWarn(), source, subject);
        if (!(line instanceof NOPLoggingEventBuilder)) {
            LogFields.add(line, fields).log(message);
        }
    }

    private LoggingEventBuilder limit(LoggingEventBuilder line, Object source, Object subject) {
        boolean isDisabled = line instanceof NOPLoggingEventBuilder;
        if (isDisabled || !tryAcquire(source, new Key(source, subject.hashCode()))) {
            return NOPLoggingEventBuilder.singleton();
        }
        long omitted = bySource.takeSuppressed() + bySubject.takeSuppressed();
        return omitted == 0 ? line : line.addKeyValue("suppressed", omitted);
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
