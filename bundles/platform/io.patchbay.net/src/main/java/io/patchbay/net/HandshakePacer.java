package io.patchbay.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.EventExecutor;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Paces the TLS handshakes of a listener so that established connections come first. Each event
 * loop queues handshake input, processes it in short time slices, and pauses between slices for
 * about as long as the last one took. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // outcomes reach the pipeline's handlers
final class HandshakePacer {
    /** The number of waiting handshakes at which the listener should stop accepting. */
    static final int MAX_WAITING = 128;

    private static final long SLICE_NANOS = TimeUnit.MICROSECONDS.toNanos(100);
    private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** The queued input at which a connection is no longer read. */
    private static final int MAX_QUEUED_BYTES = 16 * 1024;

    private final Map<EventExecutor, LoopQueue> queues = new ConcurrentHashMap<>();
    private final AtomicInteger waiting = new AtomicInteger();
    private final Runnable onCongestionChange;

    /**
     * Creates a pacer.
     *
     * @param onCongestionChange run on an event loop when {@link #isCongested} may have changed
     */
    HandshakePacer(Runnable onCongestionChange) {
        this.onCongestionChange = onCongestionChange;
    }

    /** Returns whether new connections should wait in the operating system's accept queue. */
    boolean isCongested() {
        return waiting.get() >= MAX_WAITING;
    }

    /** Paces the channel's {@link SslHandler} until its handshake has succeeded or failed. */
    void install(Channel channel) {
        ChannelHandlerContext tls = channel.pipeline().context(SslHandler.class);
        LoopQueue queue = queues.computeIfAbsent(channel.eventLoop(), LoopQueue::new);
        channel.pipeline().addBefore(tls.name(), null, new Gate(queue, (SslHandler) tls.handler()));
    }

    /** The connections of one event loop with queued input, oldest first. */
    private final class LoopQueue {
        private final EventExecutor loop;
        private final Queue<Runnable> steps = new ArrayDeque<>();
        private long nextSliceNanos = System.nanoTime();
        private boolean scheduled;

        LoopQueue(EventExecutor loop) {
            this.loop = loop;
        }

        void add(Runnable step) {
            steps.add(step);
            if (waiting.incrementAndGet() == MAX_WAITING) {
                onCongestionChange.run();
            }
            scheduleSlice();
        }

        private void scheduleSlice() {
            if (!scheduled && !steps.isEmpty()) {
                scheduled = true;
                long delay = Math.max(0, nextSliceNanos - System.nanoTime());
                loop.schedule(this::runSlice, delay, TimeUnit.NANOSECONDS);
            }
        }

        private void runSlice() {
            long start = System.nanoTime();
            try {
                do {
                    if (waiting.getAndDecrement() == MAX_WAITING) {
                        onCongestionChange.run();
                    }
                    steps.remove().run();
                } while (!steps.isEmpty() && System.nanoTime() - start < SLICE_NANOS);
            } finally {
                long end = System.nanoTime();
                nextSliceNanos = end + Math.min(end - start, MAX_PAUSE_NANOS);
                scheduled = false;
                scheduleSlice();
            }
        }
    }

    /** Withholds a connection's input from the TLS handler until the connection's turn. */
    private static final class Gate extends ChannelDuplexHandler {
        private final LoopQueue queue;
        private final SslHandler tls;
        private final Queue<ByteBuf> input = new ArrayDeque<>(2);
        private int inputBytes;
        private boolean responded;

        Gate(LoopQueue queue, SslHandler tls) {
            this.queue = queue;
            this.tls = tls;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (input.isEmpty()) {
                queue.add(() -> forward(context));
            }
            var bytes = (ByteBuf) message;
            input.add(bytes);
            inputBytes += bytes.readableBytes();
            if (inputBytes >= MAX_QUEUED_BYTES) {
                context.channel().config().setAutoRead(false);
            }
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            if (input.isEmpty()) {
                context.fireChannelReadComplete();
            }
        }

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            responded |= message instanceof ByteBuf bytes && bytes.isReadable();
            context.write(message, promise);
        }

        /** Delivers data sent with the client's last flight, but skips an abandoned ClientHello. */
        @Override
        public void channelInactive(ChannelHandlerContext context) {
            if (responded) {
                forward(context);
            }
            discardInput();
            context.fireChannelInactive();
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            discardInput();
        }

        private void discardInput() {
            input.forEach(ByteBuf::release);
            input.clear();
        }

        private void forward(ChannelHandlerContext context) {
            if (input.isEmpty()) {
                return;
            }
            if (inputBytes >= MAX_QUEUED_BYTES) {
                context.channel().config().setAutoRead(true);
            }
            inputBytes = 0;
            while (!input.isEmpty()) {
                context.fireChannelRead(input.remove());
            }
            context.fireChannelReadComplete();
            if (tls.handshakeFuture().isDone() && !context.isRemoved()) {
                context.pipeline().remove(this);
            }
        }
    }
}
