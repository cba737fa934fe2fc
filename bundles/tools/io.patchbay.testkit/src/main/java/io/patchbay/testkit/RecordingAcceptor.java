package io.patchbay.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.ConnectionAcceptor;
import io.patchbay.api.transport.ConnectionHandler;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * A connection acceptor that attaches a {@link RecordingConnectionHandler} to every connection.
 * Thread-safe.
 */
public final class RecordingAcceptor implements ConnectionAcceptor {
    private static final int TIMEOUT_S = 60;

    private final List<Serializer> serializers;
    private final BlockingQueue<RecordingConnectionHandler> opened = new LinkedBlockingQueue<>();
    private volatile BiConsumer<RecordingConnectionHandler, byte[]> onMessage =
            (handler, message) -> {};
    private volatile boolean full;
    private volatile boolean autoAuthenticate = true;

    public RecordingAcceptor(Serializer... serializers) {
        this.serializers = List.of(serializers);
    }

    /** Sets the message callback for subsequent connections. It runs on their event loops. */
    public void onMessage(BiConsumer<RecordingConnectionHandler, byte[]> callback) {
        onMessage = callback;
    }

    /** Makes subsequent connections echo every message. */
    public void echo() {
        onMessage(
                (handler, message) ->
                        handler.connection().send(message, 0, message, 0, message.length));
    }

    /** Rejects all subsequent connections, as a router at capacity does. */
    public void rejectConnections() {
        full = true;
    }

    /** Stops marking new connections as authenticated. */
    public void leaveUnauthenticated() {
        autoAuthenticate = false;
    }

    /** Waits up to ten seconds for the next connection and returns its handler. */
    public RecordingConnectionHandler nextHandler() {
        try {
            RecordingConnectionHandler handler = opened.poll(TIMEOUT_S, TimeUnit.SECONDS);
            assertThat(handler).as("a connection").isNotNull();
            return handler;
        } catch (InterruptedException e) {
            throw new AssertionError("interrupted while waiting for a connection", e);
        }
    }

    /** Returns the number of handlers not yet consumed by {@link #nextHandler}. */
    public int queuedHandlers() {
        return opened.size();
    }

    @Override
    public Collection<Serializer> serializers() {
        return serializers;
    }

    @Override
    public Optional<ConnectionHandler> open(Connection connection, Serializer serializer) {
        assertThat(connection.loop().inLoop()).as("on the connection's loop").isTrue();
        if (full) {
            return Optional.empty();
        }
        if (autoAuthenticate) {
            connection.markAuthenticated();
        }
        var handler = new RecordingConnectionHandler(connection, serializer, onMessage);
        opened.add(handler);
        return Optional.of(handler);
    }
}
