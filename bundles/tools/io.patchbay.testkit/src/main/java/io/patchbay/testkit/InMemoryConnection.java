package io.patchbay.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.api.transport.ConnectionInfo;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;

/**
 * An in-memory connection on a {@link ManualLoop} that enforces the {@link Connection} contract
 * strictly: message buffers are overwritten as soon as the handler returns, and nothing is
 * delivered while reading is disabled.
 */
public final class InMemoryConnection implements Connection {
    private static final byte POISON = (byte) 0xee;

    private final ManualLoop loop;
    private final ConnectionInfo info;
    private final int maxMessageBytes;
    private final Queue<byte[]> inbound = new ArrayDeque<>();
    private final Queue<byte[]> sent = new ArrayDeque<>();
    private @Nullable ConnectionHandler handler;
    private @Nullable CloseReason closeReason;
    private boolean reading = true;
    private boolean ordered = true;
    private boolean stalled;
    private boolean closed;
    private long pendingBytes;
    private long writtenBytes;

    InMemoryConnection(ManualLoop loop, ConnectionInfo info, int maxMessageBytes) {
        this.loop = loop;
        this.info = info;
        this.maxMessageBytes = maxMessageBytes;
    }

    void attach(ConnectionHandler accepted) {
        handler = accepted;
    }

    /** Returns the router's handler for this connection. */
    public ConnectionHandler handler() {
        assertThat(handler).as("the router accepted the connection").isNotNull();
        return handler;
    }

    /** Queues a client message, which the router receives when the event loop runs. */
    public void deliver(byte[] message) {
        loop.execute(
                () -> {
                    inbound.add(message);
                    deliverQueued();
                });
    }

    private void deliverQueued() {
        while (reading && closeReason == null && !closed && !inbound.isEmpty()) {
            byte[] message = inbound.remove();
            byte[] buffer = new byte[message.length + 7];
            Arrays.fill(buffer, POISON);
            System.arraycopy(message, 0, buffer, 3, message.length);
            handler().receive(buffer, 3, message.length);
            Arrays.fill(buffer, POISON);
        }
    }

    /** Makes {@link #isOrdered} return {@code false}. Must be called before HELLO. */
    public void markUnordered() {
        ordered = false;
    }

    @Override
    public boolean isOrdered() {
        return ordered;
    }

    /** Simulates a client that stops reading: subsequent messages count as pending bytes. */
    public void stall() {
        stalled = true;
    }

    /** The stalled client reads up to the given number of pending bytes. */
    public void read(long bytes) {
        loop.execute(
                () -> {
                    long read = Math.min(bytes, pendingBytes);
                    writtenBytes += read;
                    pendingBytes -= read;
                    if (read > 0 && pendingBytes == 0) {
                        handler().drained();
                    }
                });
    }

    /** Simulates a client that resumes reading, which clears the pending bytes. */
    public void drain() {
        stalled = false;
        loop.execute(
                () -> {
                    boolean drained = pendingBytes > 0;
                    pendingBytes = 0;
                    if (drained && !closed) {
                        handler().drained();
                    }
                });
    }

    /** Simulates an abrupt client disconnect. */
    public void disconnect() {
        loop.execute(this::end);
    }

    private void end() {
        if (!closed) {
            closed = true;
            pendingBytes = 0;
            handler().closed();
        }
    }

    /**
     * Removes and returns the oldest message sent to the client, or {@code null} if there is none.
     */
    public byte @Nullable [] pollSent() {
        return sent.poll();
    }

    public boolean isReading() {
        return reading;
    }

    /**
     * Returns the reason for which the router closed the connection, or {@code null} if it has not.
     */
    public @Nullable CloseReason closeReason() {
        return closeReason;
    }

    /** Returns whether either side has closed the connection. */
    public boolean isClosed() {
        return closed;
    }

    @Override
    public ManualLoop loop() {
        return loop;
    }

    @Override
    public ConnectionInfo info() {
        return info;
    }

    @Override
    public int maxMessageBytes() {
        return maxMessageBytes;
    }

    @Override
    public void send(byte[] head, int headLength, byte[] tail, int tailOffset, int tailLength) {
        checkLoop();
        if (closeReason != null || closed) {
            return;
        }
        byte[] message = Arrays.copyOf(head, headLength + tailLength);
        System.arraycopy(tail, tailOffset, message, headLength, tailLength);
        assertThat(message.length).as("message size in bytes").isLessThanOrEqualTo(maxMessageBytes);
        sent.add(message);
        if (stalled) {
            pendingBytes += message.length;
        }
    }

    @Override
    public long pendingBytes() {
        checkLoop();
        return pendingBytes;
    }

    @Override
    public long writtenBytes() {
        return writtenBytes;
    }

    @Override
    public void setReading(boolean enabled) {
        checkLoop();
        reading = enabled;
        if (enabled) {
            loop.execute(this::deliverQueued);
        }
    }

    @Override
    public void close(CloseReason reason) {
        checkLoop();
        if (closeReason == null && !closed) {
            closeReason = reason;
            loop.execute(this::end);
        }
    }

    private void checkLoop() {
        assertThat(loop.inLoop()).as("on the connection's loop").isTrue();
    }
}
