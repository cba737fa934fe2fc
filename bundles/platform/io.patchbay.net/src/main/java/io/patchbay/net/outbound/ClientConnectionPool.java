package io.patchbay.net.outbound;

import io.patchbay.net.NettyLoop;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A pool of idle outbound connections per route and event loop. Thread-safe. */
final class ClientConnectionPool {
    /**
     * @param loop the loop of the requests, or null for those of other threads
     */
    record Key(Route route, @Nullable NettyLoop loop) {}

    private final Map<Key, Deque<HttpClientConnection>> idleConnections = new HashMap<>();
    private boolean isClosed;

    /**
     * Removes the most recently used connection, or returns null. LIFO order lets surplus
     * connections expire.
     */
    synchronized @Nullable HttpClientConnection acquire(Key key) {
        Deque<HttpClientConnection> connections = idleConnections.get(key);
        HttpClientConnection last = connections == null ? null : connections.pollLast();
        removeIfEmpty(key);
        return last;
    }

    /** Adds an idle connection. Returns false if the pool is closed. */
    synchronized boolean add(Key key, HttpClientConnection connection) {
        if (!isClosed) {
            idleConnections.computeIfAbsent(key, unused -> new ArrayDeque<>()).addLast(connection);
        }
        return !isClosed;
    }

    /** Removes an idle connection. Returns false if it has already been acquired. */
    synchronized boolean remove(Key key, HttpClientConnection connection) {
        Deque<HttpClientConnection> connections = idleConnections.get(key);
        boolean isRemoved = connections != null && connections.remove(connection);
        removeIfEmpty(key);
        return isRemoved;
    }

    private void removeIfEmpty(Key key) {
        idleConnections.computeIfPresent(key, (unused, idle) -> idle.isEmpty() ? null : idle);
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
