package io.patchbay.net.outbound;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.patchbay.api.outbound.OutboundException;
import io.patchbay.api.transport.EventLoopExecutor.Timer;
import io.patchbay.net.Dialer;
import io.patchbay.net.NettyLoop;
import io.patchbay.net.TlsContext;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

import javax.net.ssl.SSLEngine;

/**
 * Opens one channel along a route within a timeout: DNS lookup, TCP, proxy tunnel and TLS. Calls
 * exactly one of its callbacks. Confined to the event loop, except for the lookup and the expensive
 * steps of the handshake.
 */
final class ChannelConnector extends ChannelInboundHandlerAdapter {

    private enum State {
        CONNECTING,
        HANDSHAKING,
        DONE
    }

    private final NettyLoop loop;
    private final Route route;
    private final Duration timeout;
    private final Consumer<Channel> onOpen;
    private final Consumer<Throwable> onFailure;
    private final HttpProxy.@Nullable Tunnel tunnel;
    private Consumer<Channel> initializer = channel -> {};
    private State state = State.CONNECTING;
    private @Nullable Timer timer;
    private @Nullable Channel channel;
    private @Nullable SSLEngine engine;

    /**
     * @param onOpen adds the handlers of the protocol to the channel, which is already active
     */
    ChannelConnector(
            NettyLoop loop,
            Route route,
            Duration timeout,
            Consumer<Channel> onOpen,
            Consumer<Throwable> onFailure) {
        this.loop = loop;
        this.route = route;
        this.timeout = timeout;
        this.onOpen = onOpen;
        this.onFailure = onFailure;
        this.tunnel = route.newTunnel();
    }

    /** Sets a task that configures the channel before it connects. */
    ChannelConnector initializedBy(Consumer<Channel> task) {
        initializer = task;
        return this;
    }

    /**
     * Starts connecting. May be called from any thread.
     *
     * @param tlsVersions the enabled versions, or empty for those of the JVM
     */
    void start(Dialer dialer, List<String> tlsVersions) {
        loop.execute(
                () -> {
                    timer = loop.schedule(this::onTimeout, timeout);
                    Thread.startVirtualThread(() -> prepare(dialer, tlsVersions));
                });
    }

    /**
     * Runs the steps that may block: the DNS lookup, loading the trust store, and generating the
     * key shares.
     */
    private void prepare(Dialer dialer, List<String> tlsVersions) {
        try {
            List<InetSocketAddress> addresses = route.resolve();
            SSLEngine created = route.newEngine();
            if (created != null && !tlsVersions.isEmpty()) {
                created.setEnabledProtocols(tlsVersions.toArray(String[]::new));
            }
            if (created != null) {
                created.beginHandshake();
            }
            dial(dialer, addresses, 0, created);
        } catch (IOException | RuntimeException e) {
            loop.execute(() -> fail(e));
        }
    }

    /** Tries the addresses in order. */
    private void dial(
            Dialer dialer,
            List<InetSocketAddress> addresses,
            int index,
            @Nullable SSLEngine created) {
        boolean isLast = index == addresses.size() - 1;
        dialer.dial(
                loop,
                addresses.get(index),
                Route.timeoutOfAddress(index, addresses.size(), timeout),
                opened -> install(opened, created),
                failure -> {
                    if (isLast || state == State.DONE) {
                        fail(failure);
                    } else {
                        dial(dialer, addresses, index + 1, created);
                    }
                });
    }

    /** Each attempt has a channel of its own, but at most one becomes active. */
    @Override
    public boolean isSharable() {
        return true;
    }

    private void install(Channel opened, @Nullable SSLEngine created) {
        channel = opened;
        engine = created;
        initializer.accept(opened);
        opened.pipeline().addLast(this);
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        if (state == State.DONE) {
            ctx.close();
        } else if (tunnel == null) {
            onConnected(ctx);
        } else {
            ctx.writeAndFlush(Unpooled.wrappedBuffer(tunnel.request(route.host(), route.port())));
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws OutboundException {
        var input = (ByteBuf) message;
        try {
            while (tunnel != null && state == State.CONNECTING && input.isReadable()) {
                if (tunnel.accept(input.readUnsignedByte())) {
                    onConnected(ctx);
                    // The server cannot have answered yet, so the rest belongs to the proxy.
                    return;
                }
            }
        } finally {
            input.release();
        }
    }

    private void onConnected(ChannelHandlerContext ctx) {
        if (engine == null) {
            succeed(ctx);
            return;
        }
        state = State.HANDSHAKING;
        var handler = new SslHandler(engine, Thread::startVirtualThread);
        handler.setHandshakeTimeoutMillis(0);
        TlsContext.installBefore(ctx, handler);
        ctx.flush(); // the handler does not send the first message of a handshake that has begun
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake && state == State.HANDSHAKING) {
            if (handshake.isSuccess()) {
                succeed(ctx);
            } else {
                fail(handshake.cause());
            }
        }
    }

    private void succeed(ChannelHandlerContext ctx) {
        finish();
        onOpen.accept(ctx.channel());
        ctx.pipeline().remove(this);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        fail(cause);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        fail(new IOException("the connection was closed"));
    }

    private void onTimeout() {
        fail(
                state == State.HANDSHAKING
                        ? route.handshakeTimedOut(timeout)
                        : new ConnectTimeoutException());
    }

    private void fail(Throwable cause) {
        if (state == State.DONE) {
            return;
        }
        OutboundException failure =
                state == State.HANDSHAKING
                        ? route.tls().explain(cause, true)
                        : route.unreachable(cause, timeout);
        finish();
        if (channel != null) {
            channel.close();
        }
        onFailure.accept(failure);
    }

    private void finish() {
        state = State.DONE;
        if (timer != null) {
            timer.cancel();
        }
    }
}
