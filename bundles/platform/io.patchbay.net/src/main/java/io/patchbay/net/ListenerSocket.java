package io.patchbay.net;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Promise;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * One address of a {@link SocketListener} and the connections accepted there, which outlive its
 * server socket. Guarded by the listener's lock, except for reading. Binding and unbinding block.
 */
final class ListenerSocket {
    private static final Logger LOG = LoggerFactory.getLogger(SocketListener.class);
    private static final int CLOSE_TIMEOUT_S = 5;

    /** The address as configured. */
    final SocketAddress address;

    final ChannelTracker connections;

    private final EventLoops loops;
    private final BiConsumer<ListenerSocket, Channel> acceptor;
    private volatile @Nullable Channel server;

    /** The TCP port. Once the system has selected one, the socket keeps it when it is rebound. */
    private int port;

    ListenerSocket(
            EventLoops loops, SocketAddress address, BiConsumer<ListenerSocket, Channel> acceptor) {
        this.loops = loops;
        this.connections = new ChannelTracker(loops);
        this.address = address;
        this.acceptor = acceptor;
        this.port = address instanceof InetSocketAddress inet ? inet.getPort() : 0;
    }

    /**
     * Opens the server socket unless it is open.
     *
     * @throws ConfigException if that fails
     */
    void bind(ListenerSettings settings) {
        if (server != null) {
            return;
        }
        ServerBootstrap bootstrap =
                new ServerBootstrap()
                        .group(loops.workers())
                        .option(ChannelOption.SO_BACKLOG, settings.limits().backlog())
                        .childHandler(
                                NettyChannels.initializer(
                                        channel -> acceptor.accept(this, channel)));
        if (address instanceof UnixDomainSocketAddress unix) {
            bindUnix(bootstrap, unix.getPath(), settings);
            LOG.info("{} listens on {} (unix)", settings.name(), address);
        } else {
            bindTcp(bootstrap, settings);
            String kind = settings.tls().isPresent() ? "tls" : "tcp";
            LOG.info("{} listens on {}:{} ({})", settings.name(), settings.host(), port, kind);
        }
    }

    private void bindTcp(ServerBootstrap bootstrap, ListenerSettings settings) {
        var local = new InetSocketAddress(settings.host(), port);
        if (local.isUnresolved()) {
            throw settings.invalid("host", settings.host(), "an address of this machine");
        }
        ChannelFuture bound =
                bootstrap
                        .channel(loops.transport().serverChannel())
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childOption(ChannelOption.SO_KEEPALIVE, true)
                        .bind(local)
                        .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            // Every cause has the same exception type, so the address decides which key is wrong.
            String reason = reason(bound.cause());
            throw isOwnAddress(local.getAddress())
                    ? settings.invalid("port", port, "a free port that may be bound" + reason)
                    : settings.invalid(
                            "host", settings.host(), "an address of this machine" + reason);
        }
        port = ((InetSocketAddress) bound.channel().localAddress()).getPort();
        server = bound.channel();
    }

    private static boolean isOwnAddress(InetAddress host) {
        try {
            return host.isAnyLocalAddress()
                    || host.isLoopbackAddress()
                    || NetworkInterface.getByInetAddress(host) != null;
        } catch (SocketException e) {
            return false;
        }
    }

    private void bindUnix(ServerBootstrap bootstrap, Path path, ListenerSettings settings) {
        var file = new UnixSocketFile(path);
        try {
            file.removeStale();
        } catch (IOException e) {
            throw settings.invalid("unix.path", path, "an unused path" + reason(e));
        }
        ChannelFuture bound =
                bootstrap
                        .channel(loops.transport().unixServerChannel())
                        .bind(loops.transport().unixAddress().apply(path))
                        .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw settings.invalid(
                    "unix.path", path, "a path that can be bound" + reason(bound.cause()));
        }
        server = bound.channel();
        try {
            file.setPermissions(settings.unixPermissions());
        } catch (IOException e) {
            unbind();
            String expected = "permissions that can be applied (" + e + ")";
            throw settings.invalid("unix.permissions", settings.unixPermissions(), expected);
        }
    }

    private static String reason(Throwable cause) {
        String message = NettyChannels.systemErrorMessage(cause).toLowerCase(Locale.ROOT);
        return " (bind failed: " + message + ")";
    }

    /** Closes the server socket and waits until its address is free. */
    void unbind() {
        Channel closing = server;
        if (closing == null) {
            return;
        }
        server = null;
        if (!closing.close().awaitUninterruptibly(CLOSE_TIMEOUT_S, TimeUnit.SECONDS)) {
            LOG.warn(
                    "Timed out closing the listener on {}; its address may still be in use",
                    address);
        }
        awaitNextIteration(closing.eventLoop());
        if (address instanceof UnixDomainSocketAddress unix) {
            new UnixSocketFile(unix.getPath()).remove();
        }
    }

    /**
     * Waits for the next loop iteration. A selector releases a closed socket and its port only on
     * the next select, and a task scheduled from within the loop runs after that.
     */
    private static void awaitNextIteration(EventLoop loop) {
        if (!loop.isShuttingDown()) {
            Promise<Void> iterated = loop.newPromise();
            loop.execute(() -> loop.schedule(() -> iterated.setSuccess(null), 0, TimeUnit.SECONDS));
            iterated.awaitUninterruptibly(CLOSE_TIMEOUT_S, TimeUnit.SECONDS);
        }
    }

    /** Returns the server socket, or empty while it is not bound. */
    Optional<Channel> server() {
        return Optional.ofNullable(server);
    }
}
