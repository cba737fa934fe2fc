package io.patchbay.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.util.NetUtil;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.support.health.Problem;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * The server sockets, connection limits and TLS of one listener. New settings apply to new
 * connections; a connection is closed only if the address that accepted it is no longer configured.
 * Thread-safe. The methods that change the listener block and must not be called on an event loop.
 */
public final class SocketListener implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SocketListener.class);

    /**
     * The number of connections over the limit that may await a protocol-level rejection. Further
     * ones are closed immediately.
     */
    private static final int MAX_PENDING_REJECTIONS = 64;

    /** The time allowed for requests and sessions to end before their connections are closed. */
    private static final Duration SHUTDOWN_GRACE_PERIOD = Duration.ofSeconds(2);

    private record Configuration(ListenerSettings settings, Optional<ServerTlsContext> tls) {}

    private final EventLoops loops;
    private final TransportInitializer initializer;
    private final HandshakePacer pacer = new HandshakePacer(this::updateAccepting);
    private final PerAddressLimiter addressLimiter = new PerAddressLimiter();
    private final ProblemReporter problems = new ProblemReporter();
    private final AtomicInteger connections = new AtomicInteger();
    private final ChannelFutureListener onConnectionClosed = closed -> uncountConnection();
    private final LongAdder overLimit = new LongAdder();
    private final LongAdder untrusted = new LongAdder();
    private volatile @Nullable Configuration current;

    /** Empty unless the listener is open. */
    private volatile List<ListenerSocket> sockets = List.of();

    private boolean isStopped;

    /** Creates a listener that must be {@linkplain #configure configured} and then opened. */
    public SocketListener(EventLoops loops, TransportInitializer initializer) {
        this.loops = loops;
        this.initializer = initializer;
    }

    /**
     * Applies settings, and moves the sockets if the listener is open.
     *
     * @throws ConfigException if a TLS file is invalid or a socket cannot be bound; the previous
     *     settings then stay in force
     */
    public void configure(ListenerSettings next) {
        configure(next, () -> {});
    }

    /**
     * Like {@link #configure(ListenerSettings)}.
     *
     * @param onMoved runs if an address has changed, before the connections to it are closed
     */
    public synchronized void configure(ListenerSettings next, Runnable onMoved) {
        if (isStopped) {
            return;
        }
        Configuration previous = current;
        var candidate = new Configuration(next, loadTls(next));
        List<ListenerSocket> previousSockets = sockets;
        if (previous == null || sockets.isEmpty() || next.hasSameSockets(previous.settings)) {
            current = candidate;
        } else {
            rebind(previous, candidate);
        }
        if (previous != null) {
            closeUnusedTls(previous);
        }
        List<ListenerSocket> obsolete =
                previousSockets.stream().filter(socket -> !sockets.contains(socket)).toList();
        if (!obsolete.isEmpty()) {
            onMoved.run();
            closeConnections(obsolete);
        }
    }

    /** Keeps an unchanged context, and with it the sessions that clients can resume. */
    private Optional<ServerTlsContext> loadTls(ListenerSettings next) {
        Optional<ServerTlsContext> inUse = tls();
        if (current != null
                && settings().tls().equals(next.tls())
                && settings().name().equals(next.name())) {
            return inUse;
        }
        Optional<ServerTlsContext> loaded =
                next.tls().map(tls -> new ServerTlsContext(next.name(), next.source(), tls, inUse));
        loaded.ifPresent(context -> context.watchFiles(loops));
        return loaded;
    }

    private void closeUnusedTls(Configuration configuration) {
        if (!configuration.tls.equals(tls())) {
            configuration.tls.ifPresent(ServerTlsContext::close);
        }
    }

    /** Unbinds first, because the old and new addresses may overlap. */
    private void rebind(Configuration previous, Configuration next) {
        List<ListenerSocket> previousSockets = sockets;
        sockets.forEach(ListenerSocket::unbind);
        current = next;
        try {
            bindAll();
        } catch (ConfigException e) {
            closeConnections(
                    sockets.stream().filter(socket -> !previousSockets.contains(socket)).toList());
            current = previous;
            sockets = previousSockets;
            closeUnusedTls(next);
            openOrReport();
            throw e;
        }
    }

    /** Binds all configured addresses or none, and keeps the connections of unchanged ones. */
    private void bindAll() {
        sockets = settings().addresses().stream().map(this::socketFor).toList();
        try {
            sockets.forEach(socket -> socket.bind(settings()));
        } catch (ConfigException e) {
            sockets.forEach(ListenerSocket::unbind);
            throw e;
        }
        problems.replaceAll(ProblemKind.BIND_FAILED, Map.of());
    }

    private ListenerSocket socketFor(SocketAddress address) {
        return sockets.stream()
                .filter(socket -> socket.address.equals(address))
                .findFirst()
                .orElseGet(() -> new ListenerSocket(loops, address, this::accept));
    }

    /**
     * Binds the sockets. Does nothing if they are bound, if there are no settings yet, or after
     * {@link #stopAccepting}.
     *
     * @throws ConfigException if a socket cannot be bound
     */
    public synchronized void open() {
        if (current == null || isStopped) {
            return;
        }
        try {
            bindAll();
        } catch (ConfigException e) {
            if (connections() == 0) {
                sockets = List.of();
            }
            throw e;
        }
    }

    /** Like {@link #open}, but reports a failure as a problem of the node until it is resolved. */
    public synchronized void openOrReport() {
        try {
            open();
        } catch (ConfigException e) {
            String name = settings().name();
            if (problems.raise(ProblemKind.BIND_FAILED, name, e.getMessage())) {
                LOG.error("Cannot open listener {}: {}", name, e.getMessage());
            }
        }
    }

    /**
     * Returns the unmet readiness condition of a listener that should be open, if it is not.
     *
     * @param configError why the settings were rejected, if they were
     */
    public Optional<String> unmetCondition(String name, Optional<String> configError) {
        if (!addresses().isEmpty()) {
            return Optional.empty();
        }
        Optional<String> cause =
                configError.or(
                        () -> problems.problems().stream().map(Problem::message).findFirst());
        return Optional.of(name + " to listen" + cause.map(": "::concat).orElse(""));
    }

    /** Closes the server sockets permanently. Existing connections stay open. */
    public synchronized void stopAccepting() {
        isStopped = true;
        sockets.forEach(ListenerSocket::unbind);
    }

    /**
     * Closes the server sockets, fires {@link ShutdownEvent} on all connections, and closes those
     * that are still open after a grace period. The listener can be opened again.
     */
    public synchronized void disconnect() {
        List<ListenerSocket> closing = sockets;
        sockets = List.of();
        closing.forEach(ListenerSocket::unbind);
        closeConnections(closing);
        problems.replaceAll(ProblemKind.BIND_FAILED, Map.of());
        if (!closing.isEmpty()) {
            LOG.info("Listener {} is closed", settings().name());
        }
    }

    private static void closeConnections(List<ListenerSocket> closing) {
        closing.forEach(
                socket ->
                        socket.connections.shutDown(
                                WampError.SYSTEM_SHUTDOWN, SHUTDOWN_GRACE_PERIOD));
    }

    /** {@linkplain #disconnect Disconnects} permanently and releases the TLS context. */
    @Override
    public synchronized void close() {
        isStopped = true;
        disconnect();
        tls().ifPresent(ServerTlsContext::close);
        problems.close();
    }

    private ListenerSettings settings() {
        return Objects.requireNonNull(current).settings;
    }

    private Optional<ServerTlsContext> tls() {
        return Optional.ofNullable(current).flatMap(Configuration::tls);
    }

    private Stream<Channel> servers() {
        return sockets.stream().flatMap(socket -> socket.server().stream());
    }

    /** Returns the bound addresses. */
    public List<SocketAddress> addresses() {
        return servers().map(Channel::localAddress).map(loops.transport().toJdkAddress()).toList();
    }

    /**
     * Returns the URL of the TCP socket, without a path; empty if there is none. A wildcard address
     * is replaced by the loopback address.
     *
     * @param scheme the scheme without TLS; {@code s} is appended for TLS
     */
    public Optional<String> url(String scheme) {
        for (SocketAddress address : addresses()) {
            if (address instanceof InetSocketAddress inet) {
                String host =
                        inet.getAddress().isAnyLocalAddress() ? "127.0.0.1" : settings().host();
                String prefix = scheme + (tls().isPresent() ? "s://" : "://");
                return Optional.of(prefix + NetUtil.toSocketAddressString(host, inet.getPort()));
            }
        }
        return Optional.empty();
    }

    /** Returns the number of open connections. */
    public int connections() {
        return connections.get();
    }

    /**
     * Returns a context for outbound connections that presents this listener's current certificate
     * and trusts its client CAs; empty without TLS. It does not verify host names, so the caller
     * must check the identity of the server. May block.
     */
    public Optional<TlsContext> clientContext() {
        return tls().map(ServerTlsContext::clientContext);
    }

    /**
     * Returns the connection info of a channel. Call only after the TLS handshake has completed.
     */
    public ConnectionInfo connectionInfo(Channel channel, String transport) {
        return loops.connectionInfo(channel, transport, settings().name());
    }

    /** Reports the metrics that all listeners have. */
    public void collect(Sink sink) {
        if (current == null) {
            return;
        }
        String listener = settings().name();
        String name = "patchbay_listener_connections_dropped_total";
        String help =
                "Connections closed without a response because of a connection `limit`, or because"
                        + " they were `untrusted`: not from a trusted proxy, or without a valid PROXY header";
        sink.counter(name, help, overLimit.doubleValue(), "listener", listener, "reason", "limit");
        sink.counter(
                name, help, untrusted.doubleValue(), "listener", listener, "reason", "untrusted");
        tls().ifPresent(context -> context.collect(sink));
    }

    /** Leaves new connections in the accept queue while too many TLS handshakes are waiting. */
    private void updateAccepting() {
        servers()
                .forEach(
                        server ->
                                NettyChannels.runOnEventLoop(
                                        server,
                                        () -> server.config().setAutoRead(!pacer.isCongested())));
    }

    private void accept(ListenerSocket socket, Channel channel) {
        Configuration configuration = Objects.requireNonNull(current);
        ListenerSettings settings = configuration.settings;
        loops.transport().exposeWriteProgress().accept(channel);
        int count = connections.incrementAndGet();
        int beyondDescriptors = loops.connectionLimiter().onAccepted();
        channel.closeFuture().addListener(onConnectionClosed);
        socket.connections.add(channel);
        int excess =
                settings.limits().total() == 0
                        ? beyondDescriptors
                        : count - settings.limits().total();
        if (excess > MAX_PENDING_REJECTIONS || !admitByAddress(channel, settings)) {
            overLimit.increment();
            NettyChannels.reportRefusal(
                    "TCP",
                    channel,
                    "a connection limit of listener " + settings.name() + " is reached");
            NettyChannels.closeNow(channel);
            return;
        }
        loops.detectDeadPeer(channel);
        ChannelMemoryAccount.install(channel, loops, configuration.tls.isPresent());
        if (settings.proxyProtocol()) {
            if (!settings.proxies().contains(loops.clientAddress(channel))) {
                untrusted.increment();
                NettyChannels.reportRefusal(
                        "TCP",
                        channel,
                        "the address is not a trusted proxy of listener " + settings.name());
                NettyChannels.closeNow(channel);
                return;
            }
            ProxyProtocolHandler.install(channel, untrusted::increment);
        }
        if (configuration.tls.isPresent()) {
            if (!configuration.tls.get().install(channel)) {
                NettyChannels.closeNow(channel);
                return;
            }
            pacer.install(channel);
            TlsMemoryHandler.install(channel);
        }
        initializer.initChannel(this, channel, excess > 0);
    }

    private void uncountConnection() {
        connections.decrementAndGet();
        loops.connectionLimiter().onAcceptedClosed();
    }

    /**
     * Applies the per-address limit. Trusted proxies are exempt because they serve many clients.
     */
    private boolean admitByAddress(Channel channel, ListenerSettings settings) {
        int limit = settings.limits().perAddress();
        if (limit == 0) {
            return true;
        }
        SocketAddress client = loops.clientAddress(channel);
        return settings.proxies().contains(client) || addressLimiter.admit(channel, client, limit);
    }
}
