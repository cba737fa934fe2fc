package io.patchbay.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * A connection handler for transport tests. It records all callbacks and asserts that they run on
 * the connection's event loop. Like the router, it closes the connection on shutdown. Methods that
 * wait fail after 50 seconds. Thread-safe.
 */
public final class RecordingConnectionHandler implements ConnectionHandler {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Connection connection;
    private final Serializer serializer;
    private final BiConsumer<RecordingConnectionHandler, byte[]> onMessage;
    private final BlockingQueue<byte[]> received = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> violations = new LinkedBlockingQueue<>();
    private final BlockingQueue<Uri> shutDowns = new LinkedBlockingQueue<>();
    private final AtomicInteger drains = new AtomicInteger();
    private final CompletableFuture<@Nullable Void> closed = new CompletableFuture<>();

    /**
     * @param onMessage called on the event loop after each message is recorded
     */
    RecordingConnectionHandler(
            Connection connection,
            Serializer serializer,
            BiConsumer<RecordingConnectionHandler, byte[]> onMessage) {
        this.connection = connection;
        this.serializer = serializer;
        this.onMessage = onMessage;
    }

    public Connection connection() {
        return connection;
    }

    public Serializer serializer() {
        return serializer;
    }

    /** Waits for the next message and returns it. */
    public byte[] nextMessage() {
        return next(received, "a message");
    }

    /** Waits for the next protocol violation and returns its description. */
    public String nextViolation() {
        return next(violations, "a violation");
    }

    /** Waits for the next shutdown request and returns its reason. */
    public Uri nextShutDown() {
        return next(shutDowns, "a shutdown request");
    }

    /** Returns the number of messages not yet consumed by {@link #nextMessage}. */
    public int queuedMessages() {
        return received.size();
    }

    /** Returns the number of {@link #drained} calls. */
    int drainCount() {
        return drains.get();
    }

    public boolean isClosed() {
        return closed.isDone();
    }

    public void awaitClosed() {
        try {
            closed.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new AssertionError("the connection was not closed", e);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /** Sends a message, split into a head and a tail. May be called from any thread. */
    public void send(byte[] message) {
        int head = message.length / 2;
        connection.loop().execute(() -> sendParts(message, head));
    }

    /** Runs an action on the connection's event loop and waits for its result. */
    public <T> T onLoop(Function<Connection, T> action) {
        var result = new CompletableFuture<T>();
        connection.loop().execute(() -> result.complete(action.apply(connection)));
        return result.orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).join();
    }

    @Override
    public void receive(byte[] data, int offset, int length) {
        checkAlive();
        byte[] message = Arrays.copyOfRange(data, offset, offset + length);
        received.add(message);
        onMessage.accept(this, message);
        // Overwrite the borrowed range to verify that the transport no longer depends on it.
        Arrays.fill(data, offset, offset + length, (byte) 0xee);
    }

    @Override
    public void onProtocolViolation(String description) {
        checkAlive();
        violations.add(description);
    }

    @Override
    public void drained() {
        checkAlive();
        drains.incrementAndGet();
    }

    @Override
    public void shutDown(Uri reason) {
        checkAlive();
        shutDowns.add(reason);
        connection.close(CloseReason.GOING_AWAY);
    }

    @Override
    public void closed() {
        checkAlive();
        closed.complete(null);
    }

    private void sendParts(byte[] message, int headLength) {
        byte[] head = Arrays.copyOf(message, headLength);
        connection.send(head, headLength, message, headLength, message.length - headLength);
        Arrays.fill(head, (byte) 0xee); // Verifies that the transport made a copy.
    }

    private void checkAlive() {
        assertThat(connection.loop().inLoop()).as("on the connection's loop").isTrue();
        assertThat(closed).as("closed() is the last call").isNotDone();
    }

    private static <T> T next(BlockingQueue<T> queue, String description) {
        try {
            T next = queue.poll(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            assertThat(next).as(description).isNotNull();
            return next;
        } catch (InterruptedException e) {
            throw new AssertionError("interrupted while waiting for " + description, e);
        }
    }
}
