package io.patchbay.testsupport;

import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.spi.cluster.ClusterChannel;
import io.patchbay.spi.cluster.ClusterProtocol;
import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.cluster.ProtocolVersions;
import io.patchbay.spi.cluster.ResumableChannelHandler;
import io.patchbay.spi.cluster.UnknownData;
import io.patchbay.testkit.TestClient;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One end of an in-process connection, such as a channel between two nodes. As on a real
 * connection, a message buffer is valid only until the handler returns.
 */
public final class InMemoryChannel implements ClusterChannel {
    private static final int MAX_MESSAGE_BYTES = 1 << 24;
    private static final byte POISON = (byte) 0xee;

    private final EventLoopExecutor loop;
    private final Queue<byte[]> inbound = new ConcurrentLinkedQueue<>();
    private final List<UnknownData> skipped = new CopyOnWriteArrayList<>();
    private @Nullable InMemoryChannel opposite;
    private @Nullable ConnectionHandler handler;
    private Consumer<byte[]> sentObserver = message -> {};
    private boolean reading = true;
    private boolean frozen;
    private boolean suspended;
    private boolean closed;
    private final AtomicLong pending = new AtomicLong();

    private InMemoryChannel(EventLoopExecutor loop) {
        this.loop = loop;
    }

    /** Opens a channel between two nodes and returns the first node's end. */
    public static InMemoryChannel open(
            EventLoopExecutor loop,
            ClusterProtocol protocol,
            Node node,
            EventLoopExecutor otherLoop,
            ClusterProtocol otherProtocol,
            Node otherNode,
            int index) {
        return open(
                loop,
                end -> protocol.open(end, otherNode, index),
                otherLoop,
                end -> otherProtocol.open(end, node, index));
    }

    /** Connects two handlers and returns the first handler's end. */
    public static InMemoryChannel open(
            EventLoopExecutor loop,
            Function<? super InMemoryChannel, ConnectionHandler> handlerFactory,
            EventLoopExecutor otherLoop,
            Function<? super InMemoryChannel, ConnectionHandler> otherHandlerFactory) {
        var end = new InMemoryChannel(loop);
        var otherEnd = new InMemoryChannel(otherLoop);
        end.opposite = otherEnd;
        otherEnd.opposite = end;
        loop.execute(() -> end.begin(handlerFactory));
        otherLoop.execute(() -> otherEnd.begin(otherHandlerFactory));
        return end;
    }

    /** Returns the handler of this end, or null before it has been created. */
    public @Nullable ConnectionHandler handler() {
        return handler;
    }

    private void begin(Function<? super InMemoryChannel, ConnectionHandler> handlerFactory) {
        if (!closed) {
            handler = handlerFactory.apply(this);
            deliverQueued();
        }
    }

    /** Stops delivering messages at this end until {@link #unfreeze} is called. Thread-safe. */
    public void freeze() {
        loop.execute(() -> frozen = true);
    }

    public void unfreeze() {
        loop.execute(
                () -> {
                    frozen = false;
                    deliverQueued();
                });
    }

    /**
     * Freezes or unfreezes this end, and tells its handler that the other node is unreachable or
     * reachable again. The handler must be a {@link ResumableChannelHandler}. Thread-safe.
     */
    public void setSuspended(boolean isSuspended) {
        loop.execute(
                () -> {
                    suspended = isSuspended;
                    frozen = isSuspended;
                    var resumable = (ResumableChannelHandler) Objects.requireNonNull(handler);
                    if (isSuspended) {
                        resumable.suspended();
                    } else {
                        resumable.resumed();
                        deliverQueued();
                    }
                });
    }

    /** Sends a message from this end. Thread-safe. */
    public void sendLater(byte[] message) {
        loop.execute(() -> send(message, message.length, message, 0, 0));
    }

    /** Passes each message that this end sends to an observer. Must be called on the loop. */
    public void observeSent(Consumer<byte[]> observer) {
        sentObserver = observer;
    }

    /** Returns the opposite end. */
    public InMemoryChannel other() {
        return Objects.requireNonNull(opposite);
    }

    /** Closes both ends. Thread-safe. */
    public void disconnect() {
        loop.execute(this::end);
        other().loop.execute(other()::end);
    }

    private void end() {
        if (!closed) {
            closed = true;
            if (suspended && handler instanceof ResumableChannelHandler resumable) {
                int limit = ResumableChannelHandler.DISCARDED_PREFIX_BYTES;
                for (byte[] message : other().inbound) {
                    resumable.discarded(message, Math.min(message.length, limit));
                }
            }
            if (handler != null) {
                handler.closed();
            }
        }
    }

    private void deliverQueued() {
        while (handler != null && reading && !frozen && !closed && !inbound.isEmpty()) {
            byte[] message = inbound.remove();
            byte[] buffer = new byte[message.length + 5];
            System.arraycopy(message, 0, buffer, 2, message.length);
            handler.receive(buffer, 2, message.length);
            Arrays.fill(buffer, POISON);
            other().loop.execute(() -> other().onRemoteRead(message.length));
        }
    }

    private void onRemoteRead(int bytes) {
        if (pending.addAndGet(-bytes) == 0 && !closed && handler != null) {
            handler.drained();
        }
    }

    /** Returns what the handler of this end has skipped. Thread-safe. */
    public List<UnknownData> skipped() {
        return List.copyOf(skipped);
    }

    @Override
    public void onSkipped(UnknownData data) {
        skipped.add(data);
    }

    @Override
    public int version() {
        return ProtocolVersions.SUPPORTED.newest();
    }

    @Override
    public EventLoopExecutor loop() {
        return loop;
    }

    @Override
    public ConnectionInfo info() {
        return TestClient.local();
    }

    @Override
    public int maxMessageBytes() {
        return MAX_MESSAGE_BYTES;
    }

    @Override
    public void send(byte[] head, int headLength, byte[] tail, int tailOffset, int tailLength) {
        if (!loop.inLoop()) {
            throw new AssertionError("not on the connection's loop");
        }
        if (closed) {
            return;
        }
        if (headLength + tailLength > MAX_MESSAGE_BYTES) {
            throw new AssertionError("message exceeds the maximum size");
        }
        byte[] message = Arrays.copyOf(head, headLength + tailLength);
        System.arraycopy(tail, tailOffset, message, headLength, tailLength);
        pending.addAndGet(message.length);
        sentObserver.accept(message);
        InMemoryChannel other = other();
        other.loop.execute(
                () -> {
                    other.inbound.add(message);
                    other.deliverQueued();
                });
    }

    @Override
    public long pendingBytes() {
        return pending.get();
    }

    @Override
    public void setReading(boolean enabled) {
        reading = enabled;
        loop.execute(this::deliverQueued);
    }

    @Override
    public void close(CloseReason reason) {
        disconnect();
    }
}
