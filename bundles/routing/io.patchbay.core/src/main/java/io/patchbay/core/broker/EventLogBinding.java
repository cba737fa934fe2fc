package io.patchbay.core.broker;

import io.patchbay.api.session.WampException;
import io.patchbay.spi.history.EventLogs;
import io.patchbay.spi.history.LogId;
import io.patchbay.spi.realm.HistoryRule;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.Format;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Connects the history rules of all realms to the {@link EventLogs} service, which may start later
 * than the core or be replaced. Thread-safe.
 */
public final class EventLogBinding {
    /** The time for which publishers wait for a missing service before they are refused. */
    private static final Duration SERVICE_TIMEOUT = Duration.ofSeconds(30);

    private final Function<String, @Nullable Format> formats;
    private final Map<LogId, HistoryRule> rules = new LinkedHashMap<>();

    /** The logs whose rules were removed without a service. Their readers must get a gap. */
    private final Set<LogId> removed = new HashSet<>();

    /**
     * The events that were dispatched without a service: meta events, which cannot wait, and those
     * whose publisher saw the service just before it stopped. They are charged to their realms.
     */
    private final List<QueuedEvent> backlog = new ArrayList<>();

    /** The number of events that each log has missed, until a service is told. */
    private final Map<LogId, Long> losses = new HashMap<>();

    private boolean areRealmsLoaded;
    private volatile @Nullable EventLogs service;
    private @Nullable CompletableFuture<Void> bound;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record QueuedEvent(
            List<LogId> logs,
            long publication,
            Uri topic,
            byte[] body,
            CompletableFuture<CompletableFuture<Void>> write) {
        @Nullable CompletableFuture<Void> appendTo(EventLogs target) {
            try {
                return target.append(logs, publication, topic, body);
            } catch (WampException refused) {
                return null;
            }
        }
    }

    /**
     * @param formats returns the installed serializer with a name
     */
    public EventLogBinding(Function<String, @Nullable Format> formats) {
        this.formats = formats;
    }

    public synchronized void bind(EventLogs added) {
        removed.forEach(added::detach);
        removed.clear();
        rules.forEach(added::open);
        flushBacklog(added);
        losses.forEach(added::reportLoss);
        losses.clear();
        service = added;
        detachUnknownLogs();
        if (bound != null) {
            bound.complete(null);
            bound = null;
        }
    }

    public synchronized void unbind(EventLogs withdrawn) {
        if (service == withdrawn) {
            service = null;
        }
    }

    /** Detaches the logs of the rules and realms that were removed while this node was stopped. */
    public synchronized void onRealmsLoaded() {
        areRealmsLoaded = true;
        detachUnknownLogs();
    }

    private void detachUnknownLogs() {
        EventLogs current = service;
        if (current != null && areRealmsLoaded) {
            current.retainOnly(new HashSet<>(rules.keySet()));
        }
    }

    synchronized void open(LogId log, HistoryRule rule) {
        EventLogs current = service;
        if (!rule.equals(rules.put(log, rule)) && current != null) {
            current.open(log, rule);
        }
    }

    synchronized void detach(LogId log) {
        EventLogs current = service;
        rules.remove(log);
        losses.remove(log);
        if (current == null) {
            removed.add(log);
        } else {
            current.detach(log);
        }
    }

    /**
     * Like {@link EventLogs#append}, but holds the event while the service restarts.
     *
     * @return {@code null} if the wait for a service has timed out
     */
    @Nullable CompletableFuture<Void> append(
            List<LogId> logs, long publication, Uri topic, byte[] body) {
        EventLogs current = service;
        CompletableFuture<Void> stored =
                current == null ? null : current.append(logs, publication, topic, body);
        return stored != null
                ? stored
                : appendWhenBound(
                        new QueuedEvent(logs, publication, topic, body, new CompletableFuture<>()));
    }

    private synchronized @Nullable CompletableFuture<Void> appendWhenBound(QueuedEvent event) {
        EventLogs current = service;
        if (current != null) {
            return event.appendTo(current);
        }
        if (whenBound().isDone()) {
            return null;
        }
        backlog.add(event);
        return event.write.thenCompose(Function.identity());
    }

    /** Passes the backlog to a service, or gives it up without one. */
    private synchronized void flushBacklog(@Nullable EventLogs target) {
        for (QueuedEvent event : backlog) {
            CompletableFuture<Void> stored = target == null ? null : event.appendTo(target);
            if (stored == null) {
                event.logs.forEach(this::reportLoss);
                event.write.cancel(false);
            } else {
                event.write.complete(stored);
            }
        }
        backlog.clear();
    }

    /** Reports that an event has reached subscribers, but not the log. */
    synchronized void reportLoss(LogId log) {
        EventLogs current = service;
        if (current == null) {
            losses.merge(log, 1L, Long::sum);
        } else {
            current.reportLoss(log, 1);
        }
    }

    /** Names the history rules of all realms for operators. */
    public synchronized List<String> describeRules() {
        return rules.keySet().stream().map(log -> log.uri() + " in realm " + log.realm()).toList();
    }

    /** Returns the service, or {@code null} while there is none. */
    public @Nullable EventLogs service() {
        return service;
    }

    /** Returns the installed serializer with a name, or {@code null}. */
    public @Nullable Format format(String name) {
        return formats.apply(name);
    }

    /** Returns a future that is complete while there is a service, or no hope for one. */
    synchronized CompletableFuture<Void> whenBound() {
        if (service != null) {
            return EventHistory.COMPLETED;
        }
        if (bound == null) {
            bound = new CompletableFuture<>();
            bound.orTimeout(SERVICE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .whenComplete((done, timeout) -> flushBacklog(service));
        }
        return bound;
    }
}
