package io.patchbay.net.outbound;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import io.patchbay.api.http.BodyWriter;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.net.ChannelMemoryAccount;
import io.patchbay.net.NettyChannels;
import io.patchbay.net.ShutdownEvent;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * An upstream connection after a 101 response (RFC 9110 section 7.8). It takes the place of the
 * response's body stream. If a route returns that response, the listener tunnels bytes between the
 * client and the upstream server until either closes. Subscribing to it closes the connection,
 * which is how an unsent response is discarded.
 *
 * <p>Each direction stops reading while more than 32 KiB wait to be written. The upstream
 * connection and the waiting bytes are charged to the client channel's memory account. The tunnel
 * closes if no bytes are written for the timeout of the request. Thread-safe.
 */
public final class UpgradedConnection implements Flow.Publisher<ByteBuffer> {
    private static final int WINDOW_BYTES = 32 * 1024;

    /** The estimated size of the upstream channel, including TLS state. */
    private static final int UPSTREAM_BYTES = 32 * 1024;

    private static final int CHECK_INTERVAL_SECONDS = 1;

    /** The time that one side has to read the remaining bytes after the other has closed. */
    private static final int LINGER_SECONDS = 5;

    private final Channel upstream;
    private final Relay fromUpstream;
    private final long idleTimeoutNanos;
    private volatile long lastWriteNanos = System.nanoTime();
    private volatile BooleanSupplier condition = () -> true;

    /** Must be called on the channel's event loop. */
    UpgradedConnection(Channel upstream, Duration idleTimeout) {
        this.upstream = upstream;
        this.idleTimeoutNanos = idleTimeout.toNanos();
        this.fromUpstream = new Relay(upstream);
        upstream.config().setAutoRead(false);
        upstream.pipeline().addLast(fromUpstream);
        Future<?> checks =
                upstream.eventLoop()
                        .scheduleWithFixedDelay(
                                this::check,
                                CHECK_INTERVAL_SECONDS,
                                CHECK_INTERVAL_SECONDS,
                                TimeUnit.SECONDS);
        onClose(() -> checks.cancel(false));
    }

    /** Returns the upgraded connection of a response, or empty if it is an ordinary response. */
    public static Optional<UpgradedConnection> of(@Nullable HttpResponse response) {
        return response != null
                        && response.stream().orElse(null) instanceof UpgradedConnection connection
                ? Optional.of(connection)
                : Optional.empty();
    }

    /**
     * Closes the tunnel once a condition is false. The condition is evaluated every second on an
     * event loop and must not block.
     */
    public void keepOpenWhile(BooleanSupplier newCondition) {
        condition = newCondition;
    }

    /** Runs a task on an event loop once the upstream connection is closed. */
    public void onClose(Runnable task) {
        upstream.closeFuture().addListener(closed -> task.run());
    }

    /**
     * Starts the tunnel and returns the handler for the client's pipeline. The caller must write
     * the 101 response and install the handler in the current task of the client's event loop.
     */
    public ChannelHandler connect(Channel client) {
        ChannelMemoryAccount.of(client).adjust(UPSTREAM_BYTES);
        var fromClient = new Relay(client);
        fromClient.start(upstream);
        client.eventLoop()
                .execute(() -> upstream.eventLoop().execute(() -> fromUpstream.start(client)));
        return fromClient;
    }

    @Override
    public void subscribe(Flow.Subscriber<? super ByteBuffer> subscriber) {
        upstream.close();
        var failed = new BodyWriter(0);
        failed.fail(new IllegalStateException("An upgraded connection has no response body"));
        failed.subscribe(subscriber);
    }

    private void check() {
        if (System.nanoTime() - lastWriteNanos > idleTimeoutNanos || !condition.getAsBoolean()) {
            upstream.close();
        }
    }

    /** Copies the input of one channel to the other. Confined to the source's event loop. */
    private final class Relay extends ChannelInboundHandlerAdapter {
        private final Channel source;
        private final ChannelMemoryAccount memory;

        /** The bytes that arrived together with the 101 response. */
        private final List<ByteBuf> earlyInput = new ArrayList<>(0);

        private @Nullable Channel target;
        private long pendingBytes;

        Relay(Channel source) {
            this.source = source;
            this.memory = ChannelMemoryAccount.of(source);
        }

        void start(Channel peer) {
            target = peer;
            source.config().setAutoRead(true);
            earlyInput.forEach(bytes -> write(peer, bytes));
            earlyInput.clear();
            source.closeFuture().addListener(closed -> closeAfterWrites(peer));
        }

        private static void closeAfterWrites(Channel peer) {
            if (peer.isOpen()) {
                Future<?> linger =
                        peer.eventLoop()
                                .schedule(() -> peer.close(), LINGER_SECONDS, TimeUnit.SECONDS);
                peer.closeFuture().addListener(closed -> linger.cancel(false));
                peer.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            try {
                if (message instanceof ByteBuf input) {
                    // The event loop reuses its read buffer.
                    var copy = new byte[input.readableBytes()];
                    input.readBytes(copy);
                    if (target == null) {
                        earlyInput.add(Unpooled.wrappedBuffer(copy));
                    } else {
                        write(target, Unpooled.wrappedBuffer(copy));
                    }
                }
            } finally {
                ReferenceCountUtil.release(message);
            }
        }

        private void write(Channel peer, ByteBuf bytes) {
            // Small reads cost more in objects than in content.
            long size = bytes.readableBytes() + 128L;
            pendingBytes += size;
            memory.setInput(0);
            memory.adjust(size);
            if (pendingBytes > WINDOW_BYTES) {
                source.config().setAutoRead(false);
            }
            peer.writeAndFlush(bytes)
                    .addListener(
                            done ->
                                    NettyChannels.runOnEventLoop(
                                            source, () -> onWritten(size, done.isSuccess())));
        }

        private void onWritten(long size, boolean isSuccess) {
            lastWriteNanos = System.nanoTime();
            pendingBytes -= size;
            memory.adjust(-size);
            if (!isSuccess) {
                source.close();
            } else if (pendingBytes <= WINDOW_BYTES && source.isOpen()) {
                source.config().setAutoRead(true);
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event instanceof ShutdownEvent) {
                ctx.close();
            } else {
                ctx.fireUserEventTriggered(event);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            NettyChannels.logFailure("HTTP tunnel", source, cause);
            ctx.close();
        }
    }
}
