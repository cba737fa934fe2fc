package io.patchbay.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.EventLoop;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.support.concurrent.IncrementalTaskQueue;
import io.patchbay.support.memory.MemoryPolicy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * One of the {@link EventLoops}. It flushes its connections once per iteration, after all ready
 * connections have been read.
 */
public final class NettyLoop implements EventLoopExecutor, IncrementalTaskQueue.Owner {
    /** The length of {@link #scratch}. */
    public static final int SCRATCH_BYTES = 64 * 1024;

    private static final int MANY_CONNECTIONS = 256;

    private final EventLoop eventLoop;
    private final IoTransport transport;
    private final int index;
    private final byte[] scratch = new byte[SCRATCH_BYTES];
    private final FrameBufferPool frameBuffers;
    private final LargeMessageLimiter largeMessages;
    private final SharedReadBufferAllocator readBuffer = new SharedReadBufferAllocator();
    private final Runnable flush = this::flush;
    private final IncrementalTaskQueue incrementalTasks = new IncrementalTaskQueue(this);
    private List<NettyConnection> dirty = new ArrayList<>();
    private List<NettyConnection> flushing = new ArrayList<>();

    NettyLoop(
            EventLoop eventLoop,
            IoTransport transport,
            int index,
            int loopCount,
            LargeMessageLimiter largeMessages) {
        this.eventLoop = eventLoop;
        this.transport = transport;
        this.index = index;
        this.frameBuffers = new FrameBufferPool(MemoryPolicy.frameBufferBytes(loopCount));
        this.largeMessages = largeMessages;
    }

    @Override
    public void execute(Runnable task) {
        try {
            eventLoop.execute(task);
        } catch (RejectedExecutionException e) {
            if (!eventLoop.isShuttingDown()) {
                throw e;
            }
        }
    }

    @Override
    public boolean inLoop() {
        return eventLoop.inEventLoop();
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public Timer schedule(Runnable task, Duration delay) {
        Future<?> future = eventLoop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        return () -> future.cancel(false);
    }

    /** Returns the underlying Netty event loop. */
    EventLoop eventLoop() {
        return eventLoop;
    }

    /** Returns this loop's index, from 0 to {@link EventLoops#count} - 1. Thread-safe. */
    public int index() {
        return index;
    }

    /**
     * Returns a shared scratch array whose content is valid only until the calling task returns.
     * Transports copy inbound messages into it for delivery. Must be called on the event loop.
     */
    public byte[] scratch() {
        return scratch;
    }

    /** Returns the limiter that all event loops share. Thread-safe. */
    public LargeMessageLimiter largeMessages() {
        return largeMessages;
    }

    /** Returns the pool of arrays for partial frames. Must be called on the event loop. */
    public FrameBufferPool frameBuffers() {
        return frameBuffers;
    }

    /**
     * Lets the {@link NettyConnection} of a channel limit its reads. Call it before the first read.
     * Without TLS, the channel uses this loop's read buffer, so its first handler should release
     * every buffer before {@code channelRead} returns.
     */
    public void configureReads(Channel channel) {
        ChannelConfig config = channel.config();
        config.setRecvByteBufAllocator(
                new ReadLimiter(
                        NettyChannels.isSecure(channel)
                                ? config.getRecvByteBufAllocator()
                                : readBuffer));
    }

    /** Returns the unread input of a channel whose peer has closed it, if Netty cannot pause it. */
    public Optional<RemainingInput> remainingInput(Channel channel) {
        return transport.remainingInput().apply(channel);
    }

    /**
     * Schedules a flush at the end of this iteration. Call on the event loop, at most once per
     * connection and iteration.
     */
    void flushLater(NettyConnection connection) {
        if (dirty.isEmpty()) {
            eventLoop.execute(flush);
        }
        dirty.add(connection);
    }

    @Override
    public IncrementalTaskQueue incrementalTasks() {
        return incrementalTasks;
    }

    /** Returns whether so many connections await the flush that spare capacity would add up. */
    boolean hasManyUnflushed() {
        return dirty.size() > MANY_CONNECTIONS;
    }

    /** Releases the read buffer after the loop's thread has terminated. */
    void release() {
        readBuffer.release();
    }

    private void flush() {
        List<NettyConnection> batch = dirty;
        dirty = flushing;
        flushing = batch;
        int immediate = Math.min(batch.size(), IncrementalTaskQueue.BATCH_SIZE);
        for (int i = 0; i < immediate; i++) {
            batch.get(i).flush();
        }
        if (immediate < batch.size()) {
            // After an event for many subscribers, the system calls would block the loop.
            var remainder = new ArrayList<>(batch.subList(immediate, batch.size()));
            // The batch has the connections of any realm.
            incrementalTasks.forEach(
                    RealmDirectory.MASTER, remainder.iterator(), NettyConnection::flush);
        }
        batch.clear();
    }
}
