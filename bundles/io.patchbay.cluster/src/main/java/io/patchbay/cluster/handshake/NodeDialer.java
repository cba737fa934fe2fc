package io.patchbay.cluster.handshake;

import io.netty.channel.Channel;
import io.patchbay.cluster.config.HostPortFormat;
import io.patchbay.cluster.config.LinkSettings;
import io.patchbay.cluster.handshake.HandshakeRejectedException.Reason;
import io.patchbay.cluster.wire.LinkConnection;
import io.patchbay.cluster.wire.LinkInitializer;
import io.patchbay.net.Dialer;
import io.patchbay.net.EventLoops;
import io.patchbay.net.NettyLoop;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.function.Consumer;

/** Opens connections to other nodes. Thread-safe and non-blocking. */
public final class NodeDialer {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final EventLoops loops;
    private final Dialer dialer;
    private final boolean secure;
    private final LinkSettings settings;
    private volatile boolean closed;

    public NodeDialer(EventLoops loops, Dialer dialer, boolean secure, LinkSettings settings) {
        this.loops = loops;
        this.dialer = dialer;
        this.secure = secure;
        this.settings = settings;
    }

    /**
     * Opens a connection and starts the handshake. Connections are assigned to event loops
     * round-robin.
     *
     * @param onFailure called on an arbitrary thread if connecting or the handshake fails
     */
    public void connect(
            String address,
            HandshakeRequest request,
            OutboundHandshake.Callback callback,
            Consumer<HandshakeRejectedException> onFailure) {
        NettyLoop loop = loops.next();
        // DNS resolution may block.
        Thread.ofVirtual()
                .name("patchbay-cluster-dial")
                .start(() -> dial(loop, address, request, callback, onFailure));
    }

    /** Makes all further connection attempts fail. */
    public void close() {
        closed = true;
    }

    private void dial(
            NettyLoop loop,
            String address,
            HandshakeRequest request,
            OutboundHandshake.Callback callback,
            Consumer<HandshakeRejectedException> onFailure) {
        InetSocketAddress resolved = HostPortFormat.resolve(address);
        if (closed) {
            onFailure.accept(
                    new HandshakeRejectedException(Reason.NOT_NOW, "this node is shutting down"));
        } else if (resolved.isUnresolved()) {
            onFailure.accept(
                    new HandshakeRejectedException(
                            Reason.NOT_NOW, "the host name cannot be resolved"));
        } else if (!secure && !resolved.getAddress().isLoopbackAddress()) {
            onFailure.accept(
                    new HandshakeRejectedException(
                            Reason.CERTIFICATE,
                            "cluster connections to other machines require TLS certificates;"
                                    + " create them with `bin/patchbay cluster`"));
        } else {
            dialer.dial(
                    loop,
                    resolved,
                    TIMEOUT,
                    channel -> initChannel(channel, request, callback, onFailure),
                    cause -> onFailure.accept(unreachable(cause)));
        }
    }

    private void initChannel(
            Channel channel,
            HandshakeRequest request,
            OutboundHandshake.Callback callback,
            Consumer<HandshakeRejectedException> onFailure) {
        channel.pipeline()
                .addLast(
                        new LinkInitializer(
                                secure,
                                open -> startHandshake(open, request, callback, onFailure),
                                cause ->
                                        onFailure.accept(
                                                HandshakeRejectedException.tlsFailure(cause))));
    }

    private LinkConnection startHandshake(
            Channel channel,
            HandshakeRequest request,
            OutboundHandshake.Callback callback,
            Consumer<HandshakeRejectedException> onFailure) {
        var connection =
                new LinkConnection(
                        channel,
                        loops.loop(channel.eventLoop()),
                        dialer.connectionInfo(channel, "cluster"),
                        settings);
        connection.attach(new OutboundHandshake(connection, request, callback, onFailure));
        return connection;
    }

    private static HandshakeRejectedException unreachable(Throwable cause) {
        return new HandshakeRejectedException(Reason.NOT_NOW, String.valueOf(cause.getMessage()));
    }
}
