package io.patchbay.cluster.link;

import io.patchbay.api.transport.CloseReason;
import io.patchbay.cluster.wire.FrameType;
import io.patchbay.cluster.wire.LinkConnection;
import io.patchbay.cluster.wire.NetworkPath;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The paths to one node. The newest direct connection is preferred, so that it replaces a half-open
 * one at once, and an indirect path is used while there is none. Guarded by the {@link
 * ClusterLinkManager} lock, except that the current paths may be read from any thread.
 */
final class LinkPaths {
    private static final int MAX_CONNECTIONS = 4;
    private static final int MAX_QUEUED_MESSAGES = 16;

    /** Lets the messages on a replaced connection arrive. */
    private static final Duration REPLACED_CONNECTION_LINGER = Duration.ofSeconds(1);

    /** A path through the named node. */
    record Indirect(String node, NetworkPath path) {}

    final Deadline nextDial = new Deadline();
    final Deadline nextProbe = new Deadline();
    final Deadline indirectTimeout = new Deadline();
    boolean isDialing;

    private final List<NetworkPath> connections = new ArrayList<>();
    private final ArrayDeque<byte[]> queuedMessages = new ArrayDeque<>(0);
    private final Deadline lingerEnd = new Deadline();
    private volatile @Nullable NetworkPath direct;
    private volatile @Nullable Indirect indirect;

    /** Returns the path that traffic takes, or {@code null} if there is none. */
    @Nullable NetworkPath current() {
        NetworkPath connection = direct;
        Indirect fallback = indirect;
        return connection != null || fallback == null ? connection : fallback.path();
    }

    @Nullable NetworkPath direct() {
        return direct;
    }

    @Nullable Indirect indirect() {
        return indirect;
    }

    void setIndirect(@Nullable Indirect next) {
        indirect = next;
    }

    int connectionCount() {
        return connections.size();
    }

    void add(LinkConnection connection) {
        if (connections.size() == MAX_CONNECTIONS) {
            abort(connections.removeFirst());
        }
        connections.add(NetworkPath.direct(connection));
        direct = connections.getLast();
        indirect = null;
        lingerEnd.set(REPLACED_CONNECTION_LINGER);
    }

    /** Removes a closed connection and returns whether it was present. */
    boolean remove(LinkConnection connection) {
        boolean isRemoved = connections.removeIf(path -> path.connection() == connection);
        direct = connections.isEmpty() ? null : connections.getLast();
        return isRemoved;
    }

    /**
     * Closes all connections but the newest. Only one of the two nodes may do so, because they can
     * disagree on the order of connections that were opened concurrently.
     */
    void closeReplacedConnections() {
        while (connections.size() > 1 && lingerEnd.hasPassed()) {
            abort(connections.removeFirst());
        }
    }

    /** Closes all connections after their pending output, and drops the indirect path. */
    void close() {
        for (NetworkPath path : connections) {
            LinkConnection connection = path.connection();
            connection.loop().execute(() -> connection.close(CloseReason.GOING_AWAY));
        }
        connections.clear();
        direct = null;
        indirect = null;
    }

    /** Closes all connections at once, and drops the indirect path. */
    void abort() {
        connections.forEach(LinkPaths::abort);
        connections.clear();
        close();
    }

    /** Returns a future that completes when the current direct connection, if any, has closed. */
    CompletableFuture<?> disconnected() {
        var closed = new CompletableFuture<>();
        NetworkPath path = direct;
        if (path == null || !path.connection().channel().isOpen()) {
            closed.complete(null);
        } else {
            path.connection().channel().closeFuture().addListener(future -> closed.complete(null));
        }
        return closed;
    }

    private static void abort(NetworkPath path) {
        path.connection().loop().execute(path.connection()::abort);
    }

    /** Keeps the most recent membership messages until there is a path. */
    void enqueue(byte[] message) {
        if (queuedMessages.size() == MAX_QUEUED_MESSAGES) {
            queuedMessages.removeFirst();
        }
        queuedMessages.add(message);
    }

    void sendQueued() {
        NetworkPath path = current();
        while (path != null && !queuedMessages.isEmpty()) {
            path.send(FrameType.SWIM, queuedMessages.removeFirst());
        }
    }

    void discardQueued() {
        queuedMessages.clear();
    }
}
