package io.patchbay.support.health;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The problems that one component contributes to {@link NodeHealth}. The component must close it
 * when it stops. It does not log. Thread-safe, and never blocks.
 *
 * <p>Whatever depends on something outside the router follows one rule: it calls {@link
 * #reportFailure} when an attempt fails and {@link #clear} when one succeeds.
 *
 * <p>Each subject takes memory, so clients must not control them. Neither subjects nor messages may
 * contain secrets.
 */
public final class ProblemReporter implements AutoCloseable {
    private static final Duration FAILURE_DELAY = Duration.ofSeconds(5);
    private static final Duration FAILURE_EXPIRY = Duration.ofMinutes(5);

    private record Key(ProblemKind kind, String subject) {}

    /**
     * @param isFailure whether it was reported as a failure, which is delayed and expires
     */
    private record Entry(Problem problem, boolean isFailure, long firstNanos, long lastNanos) {
        boolean isExpired(long now) {
            return isFailure && now - lastNanos >= FAILURE_EXPIRY.toNanos();
        }

        boolean isDue(long now) {
            return !isFailure || now - firstNanos >= FAILURE_DELAY.toNanos();
        }
    }

    private final Map<Key, Entry> problems = new LinkedHashMap<>();
    private final LongSupplier nanoClock;
    private volatile boolean isEmpty = true;
    private boolean isClosed;

    public ProblemReporter() {
        this(System::nanoTime);
    }

    ProblemReporter(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /**
     * Adds a problem or updates its message. Does nothing after {@link #close}.
     *
     * @return whether the problem or its message is new, and therefore worth logging
     */
    public boolean raise(ProblemKind kind, String subject, String message) {
        return put(new Key(kind, subject), message, false);
    }

    /**
     * Like {@link #raise}, for a failed attempt. It becomes a problem unless it is cleared within
     * five seconds. It is forgotten after five minutes without another attempt, because only an
     * attempt could show a recovery.
     */
    public boolean reportFailure(ProblemKind kind, String subject, String message) {
        return put(new Key(kind, subject), message, true);
    }

    private synchronized boolean put(Key key, String message, boolean isFailure) {
        if (isClosed) {
            return false;
        }
        long now = nanoClock.getAsLong();
        Entry previous = find(key, now);
        Instant since = previous == null ? Instant.now() : previous.problem.since();
        var problem = new Problem(key.kind, key.subject, message, since);
        problems.put(
                key,
                new Entry(problem, isFailure, previous == null ? now : previous.firstNanos, now));
        isEmpty = false;
        NodeHealth.REPORTERS.add(this);
        return previous == null || !previous.problem.message().equals(message);
    }

    private @Nullable Entry find(Key key, long now) {
        Entry entry = problems.get(key);
        return entry == null || entry.isExpired(now) ? null : entry;
    }

    /** Returns the message of a problem, or of a failure that may not be one yet. */
    public synchronized Optional<String> message(ProblemKind kind, String subject) {
        return Optional.ofNullable(find(new Key(kind, subject), nanoClock.getAsLong()))
                .map(entry -> entry.problem.message());
    }

    /** Removes a problem and returns whether it was present. Takes no lock while there is none. */
    public boolean clear(ProblemKind kind, String subject) {
        if (isEmpty) {
            return false;
        }
        synchronized (this) {
            boolean wasPresent = problems.remove(new Key(kind, subject)) != null;
            detachIfEmpty();
            return wasPresent;
        }
    }

    /** Replaces this reporter's problems of one kind, given as a map from subjects to messages. */
    public synchronized void replaceAll(ProblemKind kind, Map<String, String> messages) {
        problems.keySet().removeIf(key -> key.kind == kind && !messages.containsKey(key.subject));
        messages.forEach((subject, message) -> raise(kind, subject, message));
        detachIfEmpty();
    }

    /** Returns a snapshot of this reporter's problems, the oldest first. */
    public synchronized List<Problem> problems() {
        long now = nanoClock.getAsLong();
        problems.values().removeIf(entry -> entry.isExpired(now));
        detachIfEmpty();
        return problems.values().stream().filter(it -> it.isDue(now)).map(Entry::problem).toList();
    }

    /** Removes this reporter's problems. */
    @Override
    public synchronized void close() {
        isClosed = true;
        problems.clear();
        detachIfEmpty();
    }

    private void detachIfEmpty() {
        if (problems.isEmpty()) {
            isEmpty = true;
            NodeHealth.REPORTERS.remove(this);
        }
    }
}
