package io.patchbay.mcp;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The sessions of an endpoint on this node, limited in total and per user. Thread-safe. */
final class SessionRegistry {
    /** The limit for the subscriptions that no WAMP session pays for. */
    private static final long MAX_UNCHARGED_BYTES = 4 << 20;

    private final McpSettings settings;
    private final McpMetrics metrics;
    private final Map<String, List<McpSession>> byOwner = new HashMap<>();
    private int count;
    private long unchargedBytes;
    private boolean isClosed;

    SessionRegistry(McpSettings settings, McpMetrics metrics) {
        this.settings = settings;
        this.metrics = metrics;
    }

    synchronized Optional<McpSession> find(String id, String owner) {
        return sessionsOf(owner).stream().filter(session -> session.id().equals(id)).findFirst();
    }

    /**
     * Returns a session, and starts it if it does not exist.
     *
     * @throws HttpRejection if a limit is reached
     */
    synchronized McpSession findOrStart(String id, String owner, Supplier<McpSession> factory) {
        return find(id, owner).orElseGet(() -> start(factory.get()));
    }

    /** Many clients never delete their sessions, so the longest idle one makes room. */
    private McpSession start(McpSession session) {
        if (isClosed) {
            throw new HttpRejection(503, "the endpoint is stopping");
        }
        List<McpSession> owned = sessionsOf(session.owner());
        if (owned.size() >= settings.maxUserSessions() && !closeLongestIdle(owned)) {
            throw new HttpRejection(429, "the user has too many sessions");
        }
        if (count >= settings.maxSessions() && !closeLongestIdle(all())) {
            throw new HttpRejection(503, "the endpoint has too many sessions");
        }
        byOwner.computeIfAbsent(session.owner(), owner -> new ArrayList<>(1)).add(session);
        count++;
        metrics.sessions.increment();
        session.start();
        return session;
    }

    private boolean closeLongestIdle(List<McpSession> candidates) {
        Optional<McpSession> idle =
                candidates.stream()
                        .filter(McpSession::isIdle)
                        .min(Comparator.comparingLong(McpSession::lastUsedNanos));
        idle.ifPresent(this::close);
        return idle.isPresent();
    }

    private List<McpSession> sessionsOf(String owner) {
        return byOwner.getOrDefault(owner, List.of());
    }

    /** Counts the size of subscriptions between two logins. A negative size is subtracted. */
    synchronized void addUncharged(long bytes) {
        unchargedBytes += bytes;
    }

    synchronized boolean exceedsUnchargedLimit() {
        return unchargedBytes > MAX_UNCHARGED_BYTES;
    }

    synchronized List<McpSession> all() {
        return byOwner.values().stream().flatMap(List::stream).toList();
    }

    /** Removes and ends a session, unless that has already happened. */
    synchronized void close(McpSession session) {
        List<McpSession> owned = byOwner.get(session.owner());
        if (owned == null || !owned.remove(session)) {
            return;
        }
        if (owned.isEmpty()) {
            byOwner.remove(session.owner());
        }
        count--;
        metrics.sessions.decrement();
        session.end();
    }

    synchronized void closeAll() {
        isClosed = true;
        all().forEach(this::close);
    }
}
