package io.patchbay.cluster.membership;

import io.netty.channel.Channel;
import io.patchbay.api.cluster.ClusterIdentity;
import io.patchbay.api.cluster.ClusterIdentity.Claim;
import io.patchbay.api.cluster.ClusterProtocol;
import io.patchbay.api.cluster.Node;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.cluster.config.HostPortFormat;
import io.patchbay.cluster.config.Seeds;
import io.patchbay.cluster.handshake.HandshakeRejectedException;
import io.patchbay.cluster.handshake.HandshakeRejectedException.Reason;
import io.patchbay.cluster.handshake.HandshakeRequest;
import io.patchbay.cluster.handshake.InboundHandshake;
import io.patchbay.cluster.handshake.NodeDialer;
import io.patchbay.cluster.handshake.RejectionReporter;
import io.patchbay.cluster.link.ClusterBootstrapPolicy;
import io.patchbay.cluster.link.ClusterLinkManager;
import io.patchbay.cluster.link.KnownNodes;
import io.patchbay.cluster.link.Link;
import io.patchbay.cluster.swim.Swim;
import io.patchbay.cluster.wire.LinkConnection;
import io.patchbay.cluster.wire.LinkInitializer;
import io.patchbay.net.Dialer;
import io.patchbay.net.EventLoops;
import io.patchbay.net.ListenerSettings;
import io.patchbay.net.NettyLoop;
import io.patchbay.net.SocketListener;
import io.patchbay.net.TlsContext;
import io.patchbay.wamp.WampError;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Runs the cluster listener, links and discovery for one configuration. Thread-safe. */
public final class MembershipRuntime {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipRuntime.class);
    private static final Duration GRACE = Duration.ofSeconds(1);

    /**
     * Longer than failure detection takes, so that the name of a crashed node is released in time.
     */
    private static final Duration NAME_CONFLICT_TIMEOUT = Duration.ofSeconds(10);

    private final EventLoops loops;
    private final NettyLoop timerLoop;
    private final ClusterSettings settings;
    private final PartitionMonitor partitionMonitor;
    private final RejectionReporter rejections = new RejectionReporter();
    private final SocketListener listener;
    private final ClusterLinkManager links;
    private final NodeDiscovery discovery;
    private final Consumer<String> onConflict;
    private final Supplier<Optional<ClusterIdentity>> identity;
    private final boolean secure;
    private long conflictStartNanos;
    private boolean isConflictLogged;
    private volatile boolean closed;

    /**
     * Binds the listener and starts discovery.
     *
     * @param dataDirectory the directory in which node addresses are persisted
     * @param onConflict called, possibly repeatedly, if another node has this node's name
     * @param onEviction called, possibly repeatedly, for a node that exceeds the eviction timeout
     * @throws ConfigException if a setting cannot be applied, for example a port that is in use
     */
    public MembershipRuntime(
            EventLoops loops,
            NettyLoop timerLoop,
            Node self,
            ClusterSettings settings,
            ListenerSettings listenerSettings,
            Path dataDirectory,
            Collection<ClusterProtocol> protocols,
            MembershipListeners listeners,
            Supplier<Optional<ClusterIdentity>> identity,
            Consumer<String> onConflict,
            Consumer<String> onEviction) {
        this.loops = loops;
        this.timerLoop = timerLoop;
        this.settings = settings;
        this.partitionMonitor = new PartitionMonitor(listeners, timerLoop, settings.quorum());
        this.onConflict = onConflict;
        Optional<TlsContext> tls =
                listenerSettings
                        .tls()
                        .map(keys -> TlsContext.forClient(listenerSettings.source(), keys));
        var dialer = new Dialer(loops, listenerSettings.name(), tls);
        var nodeDialer = new NodeDialer(loops, dialer, tls.isPresent(), settings.links());
        var knownNodes = new KnownNodes(dataDirectory.resolve("nodes"));
        var hello =
                new HandshakeRequest(
                        settings.cluster(), self, settings.address(), "", 0, Claim.EMPTY);
        var bootstrap =
                new ClusterBootstrapPolicy(
                        settings.seeds(),
                        settings.forceBootstrap(),
                        settings.quorum().nodes(),
                        identity);
        this.links =
                new ClusterLinkManager(
                        hello,
                        loops,
                        timerLoop,
                        nodeDialer,
                        settings.links(),
                        partitionMonitor,
                        knownNodes,
                        bootstrap,
                        Swim::new);
        this.listener = SocketListener.open(loops, listenerSettings, this::accept);
        this.secure = tls.isPresent();
        links.setAdvertisedAddress(advertisedAddress());
        protocols.forEach(links::add);
        this.discovery = new NodeDiscovery(links, settings.seeds(), timerLoop, this::onNameTaken);
        Map<String, String> previousNodes = knownNodes.read();
        partitionMonitor.start(
                self, !previousNodes.isEmpty() || !settings.seeds().entries().isEmpty());
        this.identity = identity;
        startSearchTimeout();
        previousNodes.forEach(links::addNode);
        discovery.start();
        if (settings.evictionTimeout().isPositive()) {
            checkEvictions(timerLoop, onEviction);
        }
    }

    private void checkEvictions(NettyLoop timerLoop, Consumer<String> onEviction) {
        if (!closed) {
            links.evictionCandidates(settings.evictionTimeout()).forEach(onEviction);
            timerLoop.schedule(() -> checkEvictions(timerLoop, onEviction), GRACE);
        }
    }

    public ClusterLinkManager links() {
        return links;
    }

    /** Replaces the seeds without closing existing links. */
    public void updateSeeds(Seeds seeds) {
        discovery.updateSeeds(seeds);
    }

    /** Notifies the other nodes and closes all connections. */
    public void close() {
        closed = true;
        discovery.close();
        links.close();
        listener.close(WampError.SYSTEM_SHUTDOWN, GRACE);
    }

    public void collect(Sink sink) {
        rejections.collect(sink);
        partitionMonitor.collect(sink);
        for (Link link : links.all()) {
            link.collect(sink);
        }
    }

    /** Returns the configured address, with the bound port if it has none. */
    private String advertisedAddress() {
        int port = ((InetSocketAddress) listener.addresses().getFirst()).getPort();
        String configured = links.self().address();
        return HostPortFormat.isValid(configured)
                ? configured
                : HostPortFormat.format(configured, port);
    }

    /** No link is possible before the store is loaded, so that time does not count. */
    private void startSearchTimeout() {
        if (identity.get().isPresent()) {
            timerLoop.schedule(this::onDiscoveryTimeout, settings.discoveryTimeout());
        } else if (!closed) {
            timerLoop.schedule(this::startSearchTimeout, GRACE);
        }
    }

    private void onDiscoveryTimeout() {
        if (closed) {
            return; // a new configuration runs its own discovery
        }
        boolean hasClusterId = !links.self().claim().id().isEmpty();
        if (isNameConflictPending()) {
            timerLoop.schedule(this::onDiscoveryTimeout, GRACE);
        } else if (partitionMonitor.endDiscovery() && hasClusterId) {
            LOG.warn(
                    "Cluster: no node discovered within {} s at the seeds ({}) or"
                            + " previously known addresses; serving standalone while discovery"
                            + " continues",
                    settings.discoveryTimeout().toSeconds(),
                    String.join(", ", settings.seeds().entries()));
        }
    }

    /**
     * Reports a name conflict only if it persists: peers may not have noticed yet that this node's
     * previous process ended.
     */
    private synchronized void onNameTaken(String message) {
        long now = System.nanoTime();
        if (conflictStartNanos == 0) {
            conflictStartNanos = now;
        } else if (now - conflictStartNanos > NAME_CONFLICT_TIMEOUT.toNanos()) {
            if (partitionMonitor.isDiscovering()) {
                onConflict.accept(message);
            } else if (!isConflictLogged) {
                isConflictLogged = true;
                LOG.error(
                        "Cluster: {}; cannot connect until one of the two nodes is renamed",
                        message);
            }
        }
    }

    /** Returns whether a recently reported name conflict is still undecided. */
    private synchronized boolean isNameConflictPending() {
        return conflictStartNanos != 0
                && System.nanoTime() - conflictStartNanos < 2 * NAME_CONFLICT_TIMEOUT.toNanos();
    }

    private void accept(SocketListener source, Channel channel, boolean overLimit) {
        channel.pipeline()
                .addLast(
                        new LinkInitializer(
                                secure,
                                open -> startHandshake(source, open, overLimit),
                                cause ->
                                        rejections.report(
                                                channel.remoteAddress(),
                                                HandshakeRejectedException.tlsFailure(cause))));
    }

    private LinkConnection startHandshake(
            SocketListener source, Channel channel, boolean overLimit) {
        var connection =
                new LinkConnection(
                        channel,
                        loops.loop(channel.eventLoop()),
                        source.connectionInfo(channel, "cluster"),
                        settings.links());
        var handshake = new InboundHandshake(connection, links, rejections);
        connection.attach(handshake);
        if (overLimit) {
            handshake.reject(
                    new HandshakeRejectedException(Reason.TOO_MANY, "too many connections"));
        }
        return connection;
    }
}
