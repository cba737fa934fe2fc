package io.patchbay.cluster.handshake;

import io.netty.channel.Channel;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.cluster.config.HostPortFormat;
import io.patchbay.cluster.config.LinkSettings;
import io.patchbay.cluster.handshake.HandshakeRejectedException.Reason;
import io.patchbay.cluster.handshake.OutboundHandshake.Attempt;
import io.patchbay.cluster.wire.LinkConnection;
import io.patchbay.cluster.wire.LinkInitializer;
import io.patchbay.net.Dialer;
import io.patchbay.net.EventLoops;
import io.patchbay.net.NettyChannels;
import io.patchbay.net.NettyLoop;
import io.patchbay.net.SocketListener;
import io.patchbay.net.TlsContext;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** Opens connections to other nodes. Thread-safe and non-blocking. */
public final class NodeDialer {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final EventLoops loops;
    private final SocketListener listener;
    private final LinkSettings settings;
    private volatile boolean closed;

    /**
     * @param listener provides the certificate and the trusted CAs
     */
    public NodeDialer(EventLoops loops, SocketListener listener, LinkSettings settings) {
        this.loops = loops;
        this.listener = listener;
        this.settings = settings;
    }

    /**
     * Opens a connection on the given event loop and starts the handshake.
     *
     * @param target the name of the node that must answer; empty for any
     * @param onFailure called on an arbitrary thread if connecting or the handshake fails
     */
    public void connect(
            NettyLoop loop,
            String address,
            String target,
            HandshakeRequest request,
            OutboundHandshake.Callback callback,
            Consumer<HandshakeRejectedException> onFailure) {
        var attempt = new Attempt(target, request, callback, onFailure);
        // DNS resolution may block.
        Thread.ofVirtual().name("patchbay-cluster-dial").start(() -> dial(loop, address, attempt));
    }

    /** Makes all further connection attempts fail. */
    public void close() {
        closed = true;
    }

    private void dial(NettyLoop loop, String address, Attempt attempt) {
        InetSocketAddress resolved = HostPortFormat.resolve(address);
        Optional<TlsContext> tls = listener.clientContext();
        if (closed) {
            attempt.fail(Reason.NOT_NOW.exception("this node is shutting down"));
        } else if (resolved.isUnresolved()) {
            attempt.fail(Reason.NOT_NOW.exception("the host name cannot be resolved"));
        } else if (tls.isEmpty() && !resolved.getAddress().isLoopbackAddress()) {
            attempt.fail(
                    Reason.CERTIFICATE.exception(
                            "cluster connections to other machines require TLS certificates;"
                                    + " create them with `bin/patchbay cluster`"));
        } else {
            Consumer<Throwable> onFailure =
                    e -> attempt.fail(Reason.NOT_NOW.exception(String.valueOf(e.getMessage())));
            new Dialer(loops, "cluster", tls)
                    .dial(
                            loop,
                            resolved,
                            TIMEOUT,
                            channel -> initChannel(channel, attempt),
                            onFailure);
        }
    }

    private void initChannel(Channel channel, Attempt attempt) {
        Consumer<Throwable> onFailure = e -> attempt.fail(HandshakeRejectedException.tlsFailure(e));
        var initializer =
                new LinkInitializer(
                        NettyChannels.isSecure(channel),
                        open -> startHandshake(open, attempt),
                        onFailure);
        channel.pipeline().addLast(initializer);
    }

    private LinkConnection startHandshake(Channel channel, Attempt attempt) {
        ConnectionInfo info = listener.connectionInfo(channel, "cluster");
        var connection = new LinkConnection(channel, loops, info, settings);
        connection.attach(new OutboundHandshake(connection, attempt));
        return connection;
    }
}
