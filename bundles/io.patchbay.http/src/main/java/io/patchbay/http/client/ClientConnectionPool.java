package io.patchbay.http.client;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A pool of idle outbound connections per server. Thread-safe. */
final class ClientConnectionPool {
    private final Map<UpstreamServer, Deque<HttpClientConnection>> idleConnections =
            new HashMap<>();
    private boolean isClosed;

    /**
     * Removes the most recently used connection, or returns null. LIFO order lets surplus
     * connections expire.
     */
    synchronized @Nullable HttpClientConnection acquire(UpstreamServer server) {
        Deque<HttpClientConnection> connections = idleConnections.get(server);
        HttpClientConnection last = connections == null ? null : connections.pollLast();
        removeIfEmpty(server);
        return last;
    }

    /** Adds an idle connection. Returns false if the pool is closed. */
    synchronized boolean add(UpstreamServer server, HttpClientConnection connection) {
        if (!isClosed) {
            idleConnections.computeIfAbsent(server, key -> new ArrayDeque<>()).addLast(connection);
        }
        return !isClosed;
    }

    /** Removes an idle connection. Returns false if it has already been acquired. */
    synchronized boolean remove(UpstreamServer server, HttpClientConnection connection) {
        Deque<HttpClientConnection> connections = idleConnections.get(server);
        boolean isRemoved = connections != null && connections.remove(connection);
        removeIfEmpty(server);
        return isRemoved;
    }

    private void removeIfEmpty(UpstreamServer server) {
        idleConnections.computeIfPresent(server, (key, idle) -> idle.isEmpty() ? null : idle);
    }

    /** Closes the idle connections. Connections in use are closed when their request completes. */
    void close() {
        List<HttpClientConnection> connections = new ArrayList<>();
        synchronized (this) {
            isClosed = true;
            idleConnections.values().forEach(connections::addAll);
            idleConnections.clear();
        }
        connections.forEach(HttpClientConnection::close);
    }
}
