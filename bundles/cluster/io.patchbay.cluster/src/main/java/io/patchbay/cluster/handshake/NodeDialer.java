package io.patchbay.cluster.handshake;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.cluster.config.HostPortFormat;
import io.patchbay.cluster.config.LinkSettings;
import io.patchbay.cluster.handshake.DialBackoff.Outcome;
import io.patchbay.cluster.handshake.HandshakeRejectedException.Reason;
import io.patchbay.cluster.handshake.OutboundHandshake.Attempt;
import io.patchbay.cluster.wire.LinkConnection;
import io.patchbay.cluster.wire.LinkInitializer;
import io.patchbay.net.ClientHandshake;
import io.patchbay.net.Dialer;
import io.patchbay.net.EventLoops;
import io.patchbay.net.NettyChannels;
import io.patchbay.net.NettyLoop;
import io.patchbay.net.SocketListener;
import io.patchbay.net.TlsContext;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

import javax.net.ssl.SSLException;

/** Opens connections to other nodes. Thread-safe and non-blocking. */
public final class NodeDialer {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final EventLoops loops;
    private final SocketListener listener;
    private final LinkSettings settings;
    private final NodeResolver resolver = new NodeResolver(HostPortFormat::resolve);
    private final DialBackoff backoff = new DialBackoff(System::nanoTime);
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
     * Opens a connection on the given event loop and starts the handshake. An attempt to open the
     * shared connection fails at once while another one to the same socket address is in progress,
     * or has failed recently.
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

    /**
     * Ends the backoff for a node that is connected. If that node has dialed, the source of its
     * connection is the best guess for where it listens.
     */
    public void onConnected(String node, String address, LinkConnection connection) {
        if (HostPortFormat.isValid(address)
                && connection.channel().remoteAddress() instanceof InetSocketAddress remote) {
            var guess = new InetSocketAddress(remote.getAddress(), HostPortFormat.port(address));
            backoff.finish(resolver.rememberIfUnknown(node, guess), Outcome.ANSWERED);
        }
    }

    /** Makes all further connection attempts fail. */
    public void close() {
        closed = true;
    }

    private void dial(NettyLoop loop, String address, Attempt attempt) {
        InetSocketAddress resolved = resolver.resolve(attempt.target(), address);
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
        } else if (!attempt.request().protocol().equals(HandshakeRequest.CONTROL)) {
            open(loop, resolved, tls, attempt);
        } else if (backoff.tryStart(resolved)) {
            open(loop, resolved, tls, recordingOutcome(attempt, resolved));
        } else {
            attempt.fail(Reason.NOT_NOW.exception("the next attempt is not due yet"));
        }
    }

    private Attempt recordingOutcome(Attempt attempt, InetSocketAddress address) {
        return new Attempt(
                attempt.target(),
                attempt.request(),
                (remote, connection) -> {
                    resolver.remember(remote.node().name(), address);
                    backoff.finish(address, Outcome.ANSWERED);
                    return attempt.callback().onAccepted(remote, connection);
                },
                rejection -> {
                    backoff.finish(address, outcomeOf(rejection));
                    attempt.fail(rejection);
                });
    }

    private static Outcome outcomeOf(HandshakeRejectedException rejection) {
        if (rejection.reason() == Reason.TIMEOUT) {
            return Outcome.TIMED_OUT;
        }
        return rejection.responder().isEmpty() ? Outcome.FAILED : Outcome.ANSWERED;
    }

    private void open(
            NettyLoop loop, InetSocketAddress address, Optional<TlsContext> tls, Attempt attempt) {
        ClientHandshake handshake;
        try {
            handshake = tls.isPresent() ? new ClientHandshake(tls.get()) : null;
        } catch (SSLException e) {
            attempt.fail(HandshakeRejectedException.tlsFailure(e));
            return;
        }
        new Dialer(loops, "cluster")
                .dial(
                        loop,
                        address,
                        TIMEOUT,
                        channel -> initChannel(channel, handshake, attempt),
                        e ->
                                attempt.fail(
                                        Reason.NOT_NOW.exception(String.valueOf(e.getMessage()))));
    }

    private void initChannel(
            Channel channel, @Nullable ClientHandshake handshake, Attempt attempt) {
        if (handshake != null) {
            handshake.install(channel);
        }
        Consumer<Throwable> onFailure =
                e ->
                        attempt.fail(
                                e instanceof SslHandshakeTimeoutException
                                        ? Reason.TIMEOUT.exception("the TLS handshake timed out")
                                        : HandshakeRejectedException.tlsFailure(e));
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
