package io.patchbay.support.log;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.spi.LoggingEventBuilder;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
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
    private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Logger log;
    private final LongSupplier nanoTime;
    private final Map<Key, Integer> counts = new HashMap<>();
    private long windowStartNanos;
    private int total;
    private long suppressed;

    /** Holds only the hash of the subject, whose size a peer controls. */
    private record Key(Object source, @Nullable Integer subjectHash) {}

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
        long omitted = log.isWarnEnabled() ? acquire(source, subject) : -1;
        if (omitted >= 0) {
            LoggingEventBuilder line = LogFields.add(log.atWarn(), fields);
            (omitted == 0 ? line : line.addKeyValue("suppressed", omitted)).log(message);
        }
    }

    /** Returns the number of lines omitted since the last one, or -1 to omit this one too. */
    private synchronized long acquire(Object source, Object subject) {
        long now = nanoTime.getAsLong();
        if (total == 0 || now - windowStartNanos >= WINDOW_NANOS) {
            windowStartNanos = now;
            total = 0;
            counts.clear();
        }
        var sourceKey = new Key(source, null);
        var subjectKey = new Key(source, subject.hashCode());
        if (total >= MAX_TOTAL
                || counts.getOrDefault(sourceKey, 0) >= MAX_PER_SOURCE
                || counts.getOrDefault(subjectKey, 0) >= MAX_PER_SUBJECT) {
            suppressed++;
            return -1;
        }
        total++;
        counts.merge(sourceKey, 1, Integer::sum);
        counts.merge(subjectKey, 1, Integer::sum);
        long omitted = suppressed;
        suppressed = 0;
        return omitted;
    }
}
