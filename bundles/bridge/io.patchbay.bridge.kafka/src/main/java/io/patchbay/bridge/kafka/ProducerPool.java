package io.patchbay.bridge.kafka;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The producers of one cluster, which mappings with equal settings share. A producer is created for
 * its first record. If memory is short, it replaces the least recently used one of the node.
 * Thread-safe.
 *
 * <p>Mappings that have recently ended a producer share a separate one, so that a lasting fault
 * does not disturb the others again. So do at-most-once mappings, which lose their records in
 * flight when a producer is closed.
 */
final class ProducerPool implements AutoCloseable {
    private static final long QUARANTINE_NS = TimeUnit.MINUTES.toNanos(10);
    private static final long MAX_WAIT_NS = TimeUnit.SECONDS.toNanos(2);

    /** Limits the rate at which producers replace each other. */
    private static final int EVICTION_INTERVAL_MS = 50;

    private static final Map<Key, ProducerSession> SESSIONS = new ConcurrentHashMap<>();

    /** Orders the mappings that wait for memory. */
    private static final ReentrantLock TURN = new ReentrantLock(true);

    private final ResponseLimit responseLimit;
    private final Map<String, Long> quarantineEnds = new ConcurrentHashMap<>();
    private volatile boolean isClosed;

    private record Key(
            ProducerPool pool, Object settings, boolean isAtMostOnce, boolean isQuarantined) {}

    ProducerPool(ResponseLimit responseLimit) {
        this.responseLimit = responseLimit;
    }

    /**
     * Returns a session that the sender has entered, or {@code null} if there is no memory for one
     * within a few seconds.
     */
    @Nullable ProducerSession enter(
            String mapping, ProducerSettings settings, ProducerSession.Sender sender)
            throws InterruptedException {
        long start = System.nanoTime();
        quarantineEnds.values().removeIf(end -> start - end >= 0);
        var key =
                new Key(
                        this,
                        settings.sharingKey(),
                        sender.isAtMostOnce(),
                        !settings.usesTransactions() && quarantineEnds.containsKey(mapping));
        ProducerSession session = tryEnter(key, settings, sender, !TURN.isLocked());
        if (session != null || !TURN.tryLock(MAX_WAIT_NS, TimeUnit.NANOSECONDS)) {
            return session;
        }
        try {
            session = tryEnter(key, settings, sender, true);
            long deadline = System.nanoTime() + MAX_WAIT_NS;
            while (session == null && deadline - System.nanoTime() > 0) {
                Thread.sleep(EVICTION_INTERVAL_MS);
                evict();
                session = tryEnter(key, settings, sender, true);
            }
            return session;
        } finally {
            TURN.unlock();
        }
    }

    private synchronized @Nullable ProducerSession tryEnter(
            Key key, ProducerSettings settings, ProducerSession.Sender sender, boolean mayOpen) {
        ProducerSession session = SESSIONS.get(key);
        if (session != null && session.tryEnter(sender)) {
            return session;
        }
        SESSIONS.values().removeIf(ProducerSession::isRetired);
        session = mayOpen ? settings.tryOpen(responseLimit) : null;
        if (session != null) {
            session.tryEnter(sender);
            SESSIONS.put(key, session);
            if (isClosed) {
                close();
            }
        }
        return session;
    }

    private static void evict() {
        SESSIONS.values().stream()
                .filter(session -> !session.isRetired())
                .min(Comparator.comparingLong(ProducerSession::lastUseNanos))
                .ifPresent(session -> session.retire(Map.of(), ClientMemory.SHORTAGE));
    }

    /** Keeps a mapping out of the producers of healthy mappings for ten minutes. */
    void quarantine(String mapping) {
        quarantineEnds.put(mapping, System.nanoTime() + QUARANTINE_NS);
    }

    @Override
    public void close() {
        isClosed = true;
        SESSIONS.forEach(
                (key, session) -> {
                    if (key.pool().equals(this)) {
                        SESSIONS.remove(key);
                        session.abort("the link is closed");
                    }
                });
    }
}
