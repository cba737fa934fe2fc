package io.patchbay.core.broker;

import io.patchbay.core.session.RouterSession;
import io.patchbay.spi.realm.HistoryRule;
import io.patchbay.support.memory.RealmMemory;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.codec.CodecCache;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The history of events published on this node, recorded according to the realm's history rules.
 * Thread-safe.
 *
 * <p>Specification: Advanced Profile, "Event History".
 */
public final class EventHistory {
    /**
     * Soft size limit of a query result. The event that reaches the limit is the last one included.
     */
    public static final int MAX_RESULT_BYTES = 1 << 20;

    static final CompletableFuture<Void> COMPLETED = CompletableFuture.completedFuture(null);

    private final Uri realm;
    private final RealmMemory memory;
    private final EventHistoryStore historyStore;

    /** Keeps another publisher from evicting and deleting an event before it is written. */
    private final Object writeLock = new Object();

    private volatile HistoryLog[] logs = {};
    private List<HistoryRule> rules = List.of();

    EventHistory(Uri realm, EventHistoryStore historyStore, RealmMemory memory) {
        this.memory = memory;
        this.realm = realm;
        this.historyStore = historyStore;
    }

    void releaseMemory() {
        Arrays.stream(logs).forEach(HistoryLog::releaseMemory);
    }

    boolean isEmpty() {
        return logs.length == 0;
    }

    /** Returns the number of events. */
    public int count() {
        return Arrays.stream(logs).mapToInt(HistoryLog::size).sum();
    }

    /** Returns the estimated size of all events in bytes. */
    public long bytes() {
        return Arrays.stream(logs).mapToLong(HistoryLog::bytes).sum();
    }

    /**
     * Replaces the rules. Recorded events are preserved if a rule with the same pattern remains.
     *
     * @return the previous rules
     */
    synchronized List<HistoryRule> setRules(List<HistoryRule> newRules) {
        List<HistoryRule> previousRules = rules;
        HistoryLog[] previousLogs = logs;
        logs = newRules.stream().map(this::logFor).toArray(HistoryLog[]::new);
        rules = newRules;
        for (HistoryLog log : previousLogs) {
            if (!Arrays.asList(logs).contains(log)) {
                log.releaseMemory();
                if (log.isDurable()) {
                    historyStore.remove(realm, log.positions());
                }
            }
            deleteEvicted(log);
        }
        return previousRules;
    }

    /**
     * Loads durable events from the store. Must be called whenever a store or serializer becomes
     * available.
     */
    public synchronized void restore() {
        var obsolete = new ArrayList<EventPosition>();
        historyStore.read(
                realm,
                publication -> position(publication) != null,
                event -> {
                    HistoryLog log = logFor(event.topic());
                    if (log == null || !log.isDurable() || !log.add(event)) {
                        obsolete.add(event.position());
                    }
                });
        for (HistoryLog log : logs) {
            obsolete.addAll(log.drainEvicted());
        }
        historyStore.remove(realm, obsolete);
    }

    private HistoryLog logFor(HistoryRule rule) {
        for (HistoryLog log : logs) {
            if (log.hasSamePattern(rule)) {
                log.setRule(rule);
                return log;
            }
        }
        return new HistoryLog(rule, memory.openStorage("the event history of " + rule.uri()));
    }

    /**
     * Records an event under the first rule that matches its topic, if any.
     *
     * @param codecs the codecs of the calling thread
     * @return a future that completes once the event is persisted, or immediately if it is not
     *     durable. It fails if a durable event is too large or cannot be written
     */
    CompletableFuture<Void> add(HistoryEvent event, CodecCache codecs) {
        HistoryLog log = logFor(event.topic());
        if (log == null) {
            return COMPLETED;
        }
        if (!log.isDurable()) {
            log.add(event);
            return COMPLETED;
        }
        byte[] record = historyStore.encode(event, codecs);
        CompletableFuture<Void> stored;
        synchronized (writeLock) {
            if (!log.add(event)) {
                stored =
                        CompletableFuture.failedFuture(
                                new IllegalArgumentException(
                                        "the event is too large for the history"));
            } else if (log.isDurable()) {
                stored = historyStore.put(realm, event.position(), record);
            } else {
                stored = COMPLETED;
            }
        }
        deleteEvicted(log);
        return stored;
    }

    private void deleteEvicted(HistoryLog log) {
        historyStore.remove(realm, log.drainEvicted());
    }

    private @Nullable HistoryLog logFor(Uri topic) {
        for (HistoryLog log : logs) {
            if (log.matches(topic)) {
                return log;
            }
        }
        return null;
    }

    /**
     * Returns the position of a publication, or {@code null} if it is not in this node's history.
     */
    public @Nullable EventPosition position(long publication) {
        for (HistoryLog log : logs) {
            EventPosition position = log.position(publication);
            if (position != null) {
                return position;
            }
        }
        return null;
    }

    /**
     * Runs a query incrementally on the caller's event loop.
     *
     * @param onComplete receives the matches in the requested order; there may be more than the
     *     query's limit
     */
    public void find(
            RouterSession caller, HistoryQuery query, Consumer<List<HistoryEvent>> onComplete) {
        var search = new HistorySearch(logs, query);
        caller.runIncrementally(
                () -> {
                    boolean hasMore = search.step();
                    if (!hasMore) {
                        Arrays.stream(logs).forEach(this::deleteEvicted);
                        onComplete.accept(search.results());
                    }
                    return hasMore;
                });
    }
}
