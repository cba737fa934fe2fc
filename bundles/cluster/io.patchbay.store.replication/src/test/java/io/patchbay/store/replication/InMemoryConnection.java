package io.patchbay.store.replication;

import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.spi.cluster.ClusterChannel;
import io.patchbay.spi.cluster.ProtocolVersions;
import io.patchbay.spi.cluster.UnknownData;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/** One end of an in-memory channel between two test nodes. All channels share a few threads. */
final class InMemoryConnection implements ClusterChannel {
    private static final List<ThreadLoop> LOOPS = List.of(new ThreadLoop(), new ThreadLoop());
    private static final AtomicInteger NEXT_LOOP = new AtomicInteger();

    private final ThreadLoop loop;
    private final LongAdder sentBytes = new LongAdder();
    private final int maxMessageBytes;
    private @Nullable InMemoryConnection remote;
    private @Nullable ConnectionHandler handler;

    private InMemoryConnection(ThreadLoop loop, int maxMessageBytes) {
        this.loop = loop;
        this.maxMessageBytes = maxMessageBytes;
    }

    /** Opens a channel and passes one end to each node. */
    static InMemoryConnection connect(
            int maxMessageBytes,
            Function<ClusterChannel, ConnectionHandler> firstAcceptor,
            Function<ClusterChannel, ConnectionHandler> secondAcceptor) {
        ThreadLoop loop = LOOPS.get(NEXT_LOOP.getAndIncrement() % LOOPS.size());
        var first = new InMemoryConnection(loop, maxMessageBytes);
        var second = new InMemoryConnection(loop, maxMessageBytes);
        first.remote = second;
        second.remote = first;
        loop.execute(
                () -> {
                    first.handler = firstAcceptor.apply(first);
                    second.handler = secondAcceptor.apply(second);
                });
        return first;
    }

    @Override
    public int version() {
        return ProtocolVersions.SUPPORTED.newest();
    }

    @Override
    public void onSkipped(UnknownData data) {}

    /** Returns the bytes sent in both directions. */
    long bytes() {
        return sentBytes.sum() + Objects.requireNonNull(remote).sentBytes.sum();
    }

    void disconnect() {
        closeLocal();
        Objects.requireNonNull(remote).closeLocal();
    }

    private void closeLocal() {
        loop.execute(
                () -> {
                    ConnectionHandler closedHandler = handler;
                    handler = null;
                    if (closedHandler != null) {
                        closedHandler.closed();
                    }
                });
    }

    @Override
    public EventLoopExecutor loop() {
        return loop;
    }

    @Override
    public ConnectionInfo info() {
        throw new UnsupportedOperationException();
    }

    @Override
    public int maxMessageBytes() {
        return maxMessageBytes;
    }

    @Override
    public void send(byte[] head, int headLength, byte[] tail, int tailOffset, int tailLength) {
        byte[] message = Arrays.copyOf(head, headLength + tailLength);
        System.arraycopy(tail, tailOffset, message, headLength, tailLength);
        sentBytes.add(message.length);
        InMemoryConnection target = Objects.requireNonNull(remote);
        target.loop.execute(
                () -> {
                    if (target.handler != null) {
                        target.handler.receive(message, 0, message.length);
                    }
                });
    }

    @Override
    public long pendingBytes() {
        return 0;
    }

    @Override
    public void setReading(boolean enabled) {}

    @Override
    public void close(CloseReason reason) {
        disconnect();
    }

    private static final class ThreadLoop implements EventLoopExecutor {
        private final ScheduledExecutorService executor =
                Executors.newSingleThreadScheduledExecutor(
                        task -> Thread.ofPlatform().daemon().unstarted(task));

        @Override
        public void execute(Runnable task) {
            executor.execute(task);
        }

        @Override
        public boolean inLoop() {
            return true;
        }

        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public Timer schedule(Runnable task, Duration delay) {
            Future<?> future = executor.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
            return () -> future.cancel(false);
        }
    }
}
