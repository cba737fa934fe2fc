package io.patchbay.bench.net;

import io.patchbay.bench.wire.ByteArrayBuilder;
import io.patchbay.bench.wire.Framing;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** An NIO selector loop that serves any number of connections on the calling thread. */
public final class EventLoop implements AutoCloseable {
    private static final int TRANSFER_BYTES = 1 << 18;
    private static final int POOLED_BUFFERS = 64;
    private static final int POOLED_BYTES = 1 << 20;
    private static final long MAX_SELECT_MS = 20;

    /** The allowance for thread wake-up latency. */
    private static final long WAKEUP_SLACK_NANOS = 100_000;

    private final Selector selector;
    private final WakeupTimer wakeupTimer;
    private final ByteBuffer incoming = ByteBuffer.allocateDirect(TRANSFER_BYTES);
    private final ByteBuffer outgoing = ByteBuffer.allocateDirect(TRANSFER_BYTES);
    private final byte[] received = new byte[TRANSFER_BYTES];
    private final ByteArrayBuilder decrypted = new ByteArrayBuilder();
    private final Deque<ByteArrayBuilder> pool = new ArrayDeque<>();
    private List<NioConnection> unflushed = new ArrayList<>();
    private List<NioConnection> flushing = new ArrayList<>();

    public EventLoop() {
        try {
            selector = Selector.open();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        wakeupTimer = new WakeupTimer(selector::wakeup);
    }

    /**
     * Starts a connection attempt and reports the outcome to the handler.
     *
     * @param source the local address, or {@code null} to let the system choose
     */
    public NioConnection connect(
            Target target,
            @Nullable InetAddress source,
            Framing framing,
            NioConnectionHandler handler)
            throws IOException {
        // Before connecting, so that loading the TLS library does not count against a timeout.
        TlsClient tls = target.tls() ? new TlsClient() : null;
        SocketChannel channel = SocketChannel.open();
        channel.configureBlocking(false);
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        if (source != null) {
            channel.bind(new InetSocketAddress(source, 0));
        }
        channel.connect(target.address());
        SelectionKey key = channel.register(selector, SelectionKey.OP_CONNECT);
        NioConnection connection = new NioConnection(this, channel, key, tls, framing, handler);
        key.attach(connection);
        return connection;
    }

    /**
     * Runs one iteration, waiting for I/O until {@code deadlineNanos} (a {@link System#nanoTime}
     * value), but for at most {@link #MAX_SELECT_MS}. Blocks until shortly before the deadline
     * instead of spinning, to leave the CPU to other processes.
     */
    public void runOnce(long deadlineNanos) {
        flush();
        long remainingNanos = deadlineNanos - System.nanoTime();
        try {
            if (remainingNanos < WAKEUP_SLACK_NANOS) {
                selector.selectNow(EventLoop::processKey);
                return;
            }
            if (remainingNanos < TimeUnit.MILLISECONDS.toNanos(MAX_SELECT_MS)) {
                wakeupTimer.setDeadline(deadlineNanos - WAKEUP_SLACK_NANOS);
            }
            selector.select(EventLoop::processKey, MAX_SELECT_MS);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs the loop until {@code deadlineNanos}. */
    public void runUntil(long deadlineNanos) {
        while (System.nanoTime() < deadlineNanos) {
            runOnce(deadlineNanos);
        }
        flush();
    }

    /**
     * Runs the loop until {@code done} is true.
     *
     * @return {@code false} on timeout
     */
    public boolean runUntil(BooleanSupplier done, long timeoutNanos) {
        long deadline = System.nanoTime() + timeoutNanos;
        while (!done.getAsBoolean()) {
            if (System.nanoTime() >= deadline) {
                return false;
            }
            runOnce(deadline);
        }
        flush();
        return true;
    }

    private static void processKey(SelectionKey key) {
        NioConnection connection = (NioConnection) key.attachment();
        connection.onReady();
    }

    private void flush() {
        List<NioConnection> batch = unflushed;
        unflushed = flushing;
        flushing = batch;
        for (NioConnection connection : batch) {
            connection.flush();
        }
        batch.clear();
    }

    void scheduleFlush(NioConnection connection) {
        unflushed.add(connection);
    }

    /**
     * Reads available data into {@link #received()} and returns the number of bytes, or -1 at end
     * of stream.
     */
    int read(SocketChannel channel) throws IOException {
        incoming.clear();
        int count = channel.read(incoming);
        if (count > 0) {
            incoming.flip().get(received, 0, count);
        }
        return count;
    }

    /** Returns a shared, cleared buffer for the plaintext of one read. */
    ByteArrayBuilder decryptionBuffer() {
        decrypted.clear();
        return decrypted;
    }

    byte[] received() {
        return received;
    }

    /**
     * Writes as much of {@code [from, to)} as the socket accepts and returns the number of bytes
     * written.
     */
    int write(SocketChannel channel, byte[] data, int from, int to) throws IOException {
        int written = 0;
        while (from + written < to) {
            int chunk = Math.min(outgoing.capacity(), to - from - written);
            outgoing.clear().put(data, from + written, chunk).flip();
            int count = channel.write(outgoing);
            written += count;
            if (count < chunk) {
                break;
            }
        }
        return written;
    }

    ByteArrayBuilder acquireBuffer() {
        ByteArrayBuilder pooled = pool.pollLast();
        return pooled == null ? new ByteArrayBuilder(1024) : pooled;
    }

    void releaseBuffer(ByteArrayBuilder buffer) {
        if (pool.size() < POOLED_BUFFERS && buffer.capacity() <= POOLED_BYTES) {
            buffer.clear();
            pool.addLast(buffer);
        }
    }

    /** Closes every connection and the selector. */
    @Override
    public void close() {
        wakeupTimer.close();
        try {
            for (SelectionKey key : selector.keys()) {
                ((NioConnection) key.attachment()).close();
            }
            selector.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
