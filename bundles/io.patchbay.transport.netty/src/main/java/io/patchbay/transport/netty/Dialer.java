package io.patchbay.transport.netty;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.patchbay.api.transport.ConnectionInfo;

import org.jspecify.annotations.Nullable;

import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** Opens connections to other servers. Any thread; nothing blocks. */
public final class Dialer {
    private final EventLoops loops;
    private final String name;
    private final @Nullable Tls tls;

    /**
     * @param name by which operators know who dials
     * @param tls of {@link Tls#ofClient} or {@link Tls#to}
     */
    public Dialer(EventLoops loops, String name, Optional<Tls> tls) {
        this.loops = loops;
        this.name = name;
        this.tls = tls.orElse(null);
    }

    /**
     * Connects to an address.
     *
     * @param address resolved
     * @param prepare adds handlers to the channel, on its loop, before it connects; TLS, if any, is
     *     in the pipeline already
     * @param failed told, on a loop, why there is no connection
     */
    public void dial(
            InetSocketAddress address,
            Duration timeout,
            Consumer<Channel> prepare,
            Consumer<Throwable> failed) {
        dial(loops.workers(), address, timeout, prepare, failed);
    }

    /** The same, where the connection is to live on that loop. */
    public void dial(
            NettyLoop loop,
            InetSocketAddress address,
            Duration timeout,
            Consumer<Channel> prepare,
            Consumer<Throwable> failed) {
        dial(loop.eventLoop(), address, timeout, prepare, failed);
    }

    private void dial(
            EventLoopGroup group,
            InetSocketAddress address,
            Duration timeout,
            Consumer<Channel> prepare,
            Consumer<Throwable> failed) {
        ChannelFuture connecting =
                new Bootstrap()
                        .group(group)
                        .channel(loops.socketChannel())
                        .option(ChannelOption.TCP_NODELAY, true)
                        .option(ChannelOption.SO_KEEPALIVE, true)
                        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) timeout.toMillis())
                        .handler(new Preparing(prepare))
                        .connect(address);
        connecting.addListener(
                done -> {
                    if (!done.isSuccess()) {
                        failed.accept(inWords(done.cause()));
                    }
                });
    }

    private static Throwable inWords(Throwable cause) {
        return cause instanceof ConnectException
                ? new ConnectException(Channels.why(cause)).initCause(cause)
                : cause;
    }

    /** What is known about a connection; to be asked when its TLS handshake is done. */
    public ConnectionInfo describe(Channel channel, String transport) {
        SocketAddress remote = channel.remoteAddress();
        return new ConnectionInfo(
                transport,
                name,
                remote == null ? new InetSocketAddress(0) : loops.plain(remote),
                tls != null,
                Tls.peerCertificates(channel),
                ChannelBindings.of(channel));
    }

    private final class Preparing extends ChannelInitializer<Channel> {
        private final Consumer<Channel> prepare;

        Preparing(Consumer<Channel> prepare) {
            this.prepare = prepare;
        }

        @Override
        protected void initChannel(Channel channel) {
            loops.exposeWriteProgress(channel);
            if (tls != null) {
                tls.install(channel);
            }
            prepare.accept(channel);
        }
    }
}
