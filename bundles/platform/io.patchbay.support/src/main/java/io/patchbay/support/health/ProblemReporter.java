package io.patchbay.support.health;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The problems that one component contributes to {@link NodeHealth}. The component must close it
 * when it stops. It does not log. Thread-safe, and never blocks.
 *
 * <p>Each subject takes memory, so clients must not control them. Neither subjects nor messages may
 * contain secrets.
 */
public final class ProblemReporter implements AutoCloseable {
    private record Key(ProblemKind kind, String subject) {}

    private final Map<Key, Problem> problems = new LinkedHashMap<>();
    private boolean isClosed;

    /**
     * Adds a problem or updates its message. Does nothing after {@link #close}.
     *
     * @return whether the problem or its message is new, and therefore worth logging
     */
    public synchronized boolean raise(ProblemKind kind, String subject, String message) {
        var key = new Key(kind, subject);
        Problem previous = problems.get(key);
        if (isClosed || (previous != null && previous.message().equals(message))) {
            return false;
        }
        Instant since = previous == null ? Instant.now() : previous.since();
        problems.put(key, new Problem(kind, subject, message, since));
        NodeHealth.REPORTERS.add(this);
        return true;
    }

    /** Removes a problem and returns whether it was present. */
    public synchronized boolean clear(ProblemKind kind, String subject) {
        boolean wasPresent = problems.remove(new Key(kind, subject)) != null;
        detachIfEmpty();
        return wasPresent;
    }

    /** Replaces this reporter's problems of one kind, given as a map from subjects to messages. */
    public synchronized void replaceAll(ProblemKind kind, Map<String, String> messages) {
        problems.keySet().removeIf(key -> key.kind == kind && !messages.containsKey(key.subject));
        messages.forEach((subject, message) -> raise(kind, subject, message));
        detachIfEmpty();
    }

    /** Returns a snapshot of this reporter's problems, the oldest first. */
    public synchronized List<Problem> problems() {
        return List.copyOf(problems.values());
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
            NodeHealth.REPORTERS.remove(this);
        }
    }
}
