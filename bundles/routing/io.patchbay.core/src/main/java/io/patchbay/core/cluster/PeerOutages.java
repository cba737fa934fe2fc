package io.patchbay.core.cluster;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.remote.RouteSummary;
import io.patchbay.spi.cluster.Node;
import io.patchbay.support.memory.MemoryBudget;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Holds the {@link SavedRoutes} of disconnected peers for a limited time. Thread-safe. */
final class PeerOutages {
    static final Duration MAX_DURATION = Duration.ofMinutes(5);

    private final Map<String, Outage> byName = new ConcurrentHashMap<>();
    private final Consumer<RouteChangeLog> closeLog;
    private volatile boolean closed;

    private record Outage(SavedRoutes saved, EventLoopExecutor.Timer expiry) {}

    PeerOutages(Consumer<RouteChangeLog> closeLog) {
        this.closeLog = closeLog;
    }

    /** Runs on the given event loop. */
    void add(SavedRoutes saved, EventLoopExecutor loop) {
        String name = saved.node().name();
        discard(name);
        byName.put(name, new Outage(saved, loop.schedule(() -> discard(name), MAX_DURATION)));
        if (closed) {
            discard(name);
        }
    }

    /** Ends the outage of a node, and returns what was saved unless the node has restarted. */
    @Nullable SavedRoutes take(Node node) {
        SavedRoutes saved = remove(node.name());
        if (saved != null && !saved.node().equals(node)) {
            release(saved);
            return null;
        }
        return saved;
    }

    /** Discards everything if a connected peer's routes might otherwise not fit. */
    void makeRoom(MemoryBudget budget, long bytes) {
        if (!byName.isEmpty() && RouteSummary.spareRoom(budget) < bytes) {
            byName.keySet().forEach(this::discard);
        }
    }

    void close() {
        closed = true;
        byName.keySet().forEach(this::discard);
    }

    private void discard(String name) {
        SavedRoutes saved = remove(name);
        if (saved != null) {
            release(saved);
        }
    }

    private @Nullable SavedRoutes remove(String name) {
        Outage outage = byName.remove(name);
        if (outage == null) {
            return null;
        }
        outage.expiry.cancel();
        return outage.saved;
    }

    private void release(SavedRoutes saved) {
        closeLog.accept(saved.log());
        saved.memory().close();
    }
}
