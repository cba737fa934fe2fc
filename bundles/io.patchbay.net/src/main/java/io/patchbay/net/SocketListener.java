package io.patchbay.net;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.ServerChannel;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.Promise;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * A set of server sockets and their accepted connections. Thread-safe, but blocking methods must
 * not be called on an event loop.
 */
public final class SocketListener {
    private static final Logger LOG = LoggerFactory.getLogger(SocketListener.class);

    /**
     * The number of connections over the limit that may await a protocol-level rejection. Further
     * ones are closed immediately.
     */
    private static final int MAX_PENDING_REJECTIONS = 64;

    private static final int CLOSE_TIMEOUT_S = 5;

    private final EventLoops loops;
    private volatile ListenerSettings settings;
    private final TransportInitializer initializer;
    private final @Nullable ServerTlsContext tls;
    private final HandshakePacer pacer = new HandshakePacer(this::updateAccepting);
    private final ChannelTracker connections = new ChannelTracker();
    private final PerAddressLimiter addressLimiter;
    private final List<Channel> servers = new CopyOnWriteArrayList<>();
    private volatile boolean isReplaced;
    private @Nullable UnixSocketFile unixFile;
    private final LongAdder accepted = new LongAdder();
    private final LongAdder dropped = new LongAdder();
    private final LongAdder untrusted = new LongAdder();
    private @Nullable Future<?> refreshTask;

    private SocketListener(
            EventLoops loops, ListenerSettings settings, TransportInitializer initializer) {
        this.loops = loops;
        this.settings = settings;
        this.initializer = initializer;
        this.addressLimiter = new PerAddressLimiter(settings.connectionsPerAddress());
        TlsSettings tlsSettings = settings.tls().orElse(null);
        this.tls =
                tlsSettings == null ? null : new ServerTlsContext(settings.source(), tlsSettings);
    }

    /**
     * Creates a listener and blocks until its server sockets are bound.
     *
     * @throws ConfigException if a setting cannot be applied, such as a port that is in use
     */
    public static SocketListener open(
            EventLoops loops, ListenerSettings settings, TransportInitializer initializer) {
        var listener = new SocketListener(loops, settings, initializer);
        try {
            listener.startAccepting();
        } catch (RuntimeException e) {
            listener.closeTls();
            throw e;
        }
        return listener;
    }

    /**
     * Reopens the server sockets after {@link #stopAccepting}.
     *
     * @throws ConfigException if a socket cannot be bound
     */
    public synchronized void startAccepting() {
        try {
            settings.port().ifPresent(this::openTcp);
            settings.unixPath().ifPresent(this::openUnix);
            scheduleCertificateRefresh();
        } catch (ConfigException e) {
            stopAccepting();
            throw e;
        }
    }

    private void scheduleCertificateRefresh() {
        if (tls != null) {
            refreshTask = TlsContext.scheduleRefresh(loops, tls::refresh);
        }
    }

    /**
     * Applies the settings to new connections if they differ only in the connection limit or
     * trusted proxies.
     *
     * @return false, without any change, if the settings require a new listener
     */
    public boolean tryUpdateSettings(ListenerSettings next) {
        boolean isCompatible = settings.withAdmissionSettingsOf(next).equals(next);
        if (isCompatible) {
            settings = next;
        }
        return isCompatible;
    }

    /**
     * Opens a listener with other settings and the same initializer. If the two need the same port
     * or socket file, this one stops accepting first. The caller must close this listener
     * afterwards.
     *
     * @throws ConfigException if the new listener cannot be opened; this one then keeps accepting
     */
    public SocketListener openReplacement(ListenerSettings next) {
        if (!next.collidesWith(settings)) {
            return replaceWith(next);
        }
        stopAccepting();
        try {
            return replaceWith(next);
        } catch (ConfigException e) {
            startAccepting();
            throw e;
        }
    }

    private SocketListener replaceWith(ListenerSettings next) {
        SocketListener replacement = open(loops, next, initializer);
        isReplaced = true;
        return replacement;
    }

    public ListenerSettings settings() {
        return settings;
    }

    /** Returns the bound addresses; empty after {@link #stopAccepting}. */
    public List<SocketAddress> addresses() {
        return servers.stream().map(this::localAddress).toList();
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
                String host = inet.getAddress().isAnyLocalAddress() ? "127.0.0.1" : settings.host();
                return Optional.of(
                        scheme
                                + (tls == null ? "://" : "s://")
                                + NetUtil.toSocketAddressString(host, inet.getPort()));
            }
        }
        return Optional.empty();
    }

    private SocketAddress localAddress(Channel server) {
        return loops.transport().toJdkAddress().apply(server.localAddress());
    }

    /** Returns the number of open connections. */
    public int connections() {
        return connections.size();
    }

    /** Returns the total number of accepted connections, including those over the limit. */
    public long accepted() {
        return accepted.sum();
    }

    /** Returns the number of connections closed without a response because of a limit. */
    public long dropped() {
        return dropped.sum();
    }

    /**
     * Returns the number of connections closed because they did not come from a trusted proxy or
     * lacked a valid PROXY header.
     */
    public long untrusted() {
        return untrusted.sum();
    }

    /** Returns the earliest certificate expiry; empty without TLS. */
    public Optional<Instant> certificateExpiry() {
        return Optional.ofNullable(tls).map(ServerTlsContext::expiry);
    }

    /** Returns the earliest expiry of the CAs trusted for client certificates, if there are any. */
    public Optional<Instant> clientCaExpiry() {
        return Optional.ofNullable(tls).flatMap(ServerTlsContext::clientCaExpiry);
    }

    /**
     * Returns the connection info of a channel. Call only after the TLS handshake has completed.
     */
    public ConnectionInfo connectionInfo(Channel channel, String transport) {
        return loops.connectionInfo(channel, transport, settings.name());
    }

    /**
     * Closes the server sockets and waits until their ports are free. Existing connections stay
     * open.
     */
    public synchronized void stopAccepting() {
        if (refreshTask != null) {
            refreshTask.cancel(false);
            refreshTask = null;
        }
        List<Channel> closing = List.copyOf(servers);
        servers.clear();
        for (Channel server : closing) {
            server.close().awaitUninterruptibly(CLOSE_TIMEOUT_S, TimeUnit.SECONDS);
            awaitNextIteration(server.eventLoop());
        }
        if (unixFile != null) {
            unixFile.remove();
            unixFile = null;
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

    /**
     * Stops accepting, fires {@link ShutdownEvent} on all connections, and forcibly closes those
     * still open after the grace period. Blocks.
     */
    public void close(Uri reason, Duration gracePeriod) {
        stopAccepting();
        connections.shutDown(reason, gracePeriod);
        closeTls();
        if (isReplaced) {
            LOG.info(
                    "Listener {} closed its previous sockets; the new ones stay open",
                    settings.name());
        } else {
            LOG.info("Listener {} is closed", settings.name());
        }
    }

    private void closeTls() {
        if (tls != null) {
            tls.close();
        }
    }

    /** Leaves new connections in the accept queue while too many TLS handshakes are waiting. */
    private void updateAccepting() {
        for (Channel server : servers) {
            NettyChannels.runOnEventLoop(
                    server, () -> server.config().setAutoRead(!pacer.isCongested()));
        }
    }

    private void openTcp(int port) {
        var address = new InetSocketAddress(settings.host(), port);
        if (address.isUnresolved()) {
            throw invalid("host", settings.host(), "an address of this machine");
        }
        ServerBootstrap bootstrap =
                bootstrap(loops.transport().serverChannel())
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childOption(ChannelOption.SO_KEEPALIVE, true);
        ChannelFuture bound = bootstrap.bind(address).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw bindError(bound.cause(), port);
        }
        onBound(bound.channel(), tls == null ? "tcp" : "tls");
    }

    private void openUnix(Path path) {
        IoTransport transport = loops.transport();
        var file = new UnixSocketFile(path);
        try {
            file.removeStale();
        } catch (IOException e) {
            throw invalid(
                    "unix.path",
                    path,
                    "an unused path (" + ReadyCheck.BIND_FAILED + e.getMessage() + ")");
        }
        ChannelFuture bound =
                bootstrap(transport.unixServerChannel())
                        .bind(transport.unixAddress().apply(path))
                        .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            String reason = ReadyCheck.BIND_FAILED + errorMessage(bound.cause());
            throw invalid("unix.path", path, "a path that can be bound (" + reason + ")");
        }
        unixFile = file;
        onBound(bound.channel(), "unix");
        try {
            file.setPermissions(settings.unixPermissions());
        } catch (IOException e) {
            String expected = "permissions that can be applied (" + e + ")";
            throw invalid("unix.permissions", settings.unixPermissions(), expected);
        }
    }

    private void onBound(Channel server, String kind) {
        servers.add(server);
        LOG.info("{} listens on {} ({})", settings.name(), formatAddress(server), kind);
    }

    private String formatAddress(Channel server) {
        SocketAddress address = localAddress(server);
        return address instanceof InetSocketAddress inet
                ? settings.host() + ":" + inet.getPort()
                : address.toString();
    }

    private ServerBootstrap bootstrap(Class<? extends ServerChannel> type) {
        return new ServerBootstrap()
                .group(loops.workers())
                .channel(type)
                .option(ChannelOption.SO_BACKLOG, settings.backlog())
                .childHandler(NettyChannels.initializer(this::accept));
    }

    private ConfigException bindError(Throwable cause, int port) {
        String message = ReadyCheck.BIND_FAILED + errorMessage(cause);
        return message.contains("in use") || message.contains("ermission")
                ? invalid("port", port, "a free port that may be bound (" + message + ")")
                : invalid("host", settings.host(), "an address of this machine (" + message + ")");
    }

    private static String errorMessage(Throwable cause) {
        return NettyChannels.systemErrorMessage(cause).toLowerCase(Locale.ROOT);
    }

    private ConfigException invalid(String key, Object value, String expectation) {
        return new ConfigException(settings.source(), key, value, expectation);
    }

    private void accept(Channel channel) {
        loops.transport().exposeWriteProgress().accept(channel);
        accepted.increment();
        connections.add(channel);
        int max = settings.connectionsMax() == 0 ? Integer.MAX_VALUE : settings.connectionsMax();
        int excess = connections.size() - max;
        if (excess > MAX_PENDING_REJECTIONS || !admitByAddress(channel)) {
            dropped.increment();
            NettyChannels.closeNow(channel);
            return;
        }
        loops.detectDeadPeer(channel);
        ChannelMemoryAccount.install(channel, loops, tls != null);
        if (settings.proxyProtocol()) {
            if (!settings.proxies().contains(loops.clientAddress(channel))) {
                untrusted.increment();
                NettyChannels.closeNow(channel);
                return;
            }
            ProxyProtocolHandler.install(channel, untrusted::increment);
        }
        if (tls != null) {
            if (!tls.install(channel)) {
                NettyChannels.closeNow(channel);
                return;
            }
            pacer.install(channel);
        }
        initializer.initChannel(this, channel, excess > 0);
    }

    /**
     * Applies the per-address limit. Trusted proxies are exempt because they serve many clients.
     */
    private boolean admitByAddress(Channel channel) {
        if (settings.connectionsPerAddress() == 0) {
            return true;
        }
        SocketAddress client = loops.clientAddress(channel);
        return settings.proxies().contains(client) || addressLimiter.admit(channel, client);
    }
}
