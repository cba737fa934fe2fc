package io.patchbay.core.broker;

import io.patchbay.spi.history.EventLogs;
import io.patchbay.spi.history.LogId;
import io.patchbay.spi.realm.HistoryRule;
import io.patchbay.wamp.format.Format;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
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

    /** The logs whose rules were removed without a service. A new rule must not continue them. */
    private final Set<LogId> removed = new HashSet<>();

    private boolean areRealmsLoaded;
    private volatile @Nullable EventLogs service;
    private @Nullable CompletableFuture<Void> bound;

    /**
     * @param formats returns the installed serializer with a name
     */
    public EventLogBinding(Function<String, @Nullable Format> formats) {
        this.formats = formats;
    }

    public synchronized void bind(EventLogs added) {
        removed.forEach(added::delete);
        removed.clear();
        rules.forEach(added::open);
        service = added;
        deleteUnknownLogs();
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

    /** Deletes the logs of the rules and realms that were removed while this node was stopped. */
    public synchronized void onRealmsLoaded() {
        areRealmsLoaded = true;
        deleteUnknownLogs();
    }

    private void deleteUnknownLogs() {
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

    synchronized void delete(LogId log) {
        EventLogs current = service;
        rules.remove(log);
        if (current == null) {
            removed.add(log);
        } else {
            current.delete(log);
        }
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
            bound.orTimeout(SERVICE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        }
        return bound;
    }
}
