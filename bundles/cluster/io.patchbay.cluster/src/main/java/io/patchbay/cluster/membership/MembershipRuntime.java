package io.patchbay.cluster.membership;

import static io.patchbay.cluster.handshake.HandshakeRejectedException.tlsFailure;

import io.netty.channel.Channel;
import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.cluster.config.ClusterSettings;
import io.patchbay.cluster.config.LinkSettings;
import io.patchbay.cluster.config.NodeContext;
import io.patchbay.cluster.config.SeedList;
import io.patchbay.cluster.handshake.HandshakeRejectedException.Reason;
import io.patchbay.cluster.handshake.InboundHandshake;
import io.patchbay.cluster.handshake.RejectionReporter;
import io.patchbay.cluster.link.ClusterLinkManager;
import io.patchbay.cluster.link.KnownNodesFile;
import io.patchbay.cluster.link.MembershipListeners;
import io.patchbay.cluster.link.PartitionMonitor;
import io.patchbay.cluster.swim.SwimGossip;
import io.patchbay.cluster.swim.SwimProtocol;
import io.patchbay.cluster.wire.LinkConnection;
import io.patchbay.cluster.wire.LinkInitializer;
import io.patchbay.net.NettyChannels;
import io.patchbay.net.SocketListener;
import io.patchbay.spi.cluster.ClusterProtocol;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.function.Consumer;

/** Runs the links and discovery while this node has one address. Thread-safe. */
public final class MembershipRuntime {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipRuntime.class);
    private static final Duration GRACE = Duration.ofSeconds(1);

    /**
     * Longer than failure detection takes, so that the name of a crashed node is released in time.
     */
    private static final Duration NAME_CONFLICT_TIMEOUT = Duration.ofSeconds(10);

    private final NodeContext context;
    private final EventLoopExecutor timerLoop;
    private final LinkSettings linkSettings;
    private final PartitionMonitor partitionMonitor;
    private final RejectionReporter rejections = new RejectionReporter();
    private final Consumer<String> onEviction;
    private final Consumer<String> onRemoval;
    private final Consumer<MembershipRuntime> onPaused;
    private final KnownNodesFile knownNodes;
    private final ClusterLinkManager links;
    private final NodeDiscovery discovery;
    private final Consumer<String> onConflict;
    private long conflictStartNanos;
    private long lastConflictNanos;
    private boolean isConflictLogged;
    private volatile ClusterSettings settings;
    private volatile boolean closed;

    /**
     * Prepares the links for the open listener of the context.
     *
     * @param onConflict called, possibly repeatedly, if another node has this node's name
     * @param onEviction called, possibly repeatedly, for a node that exceeds the eviction timeout
     * @param onRemoval called for a listed node that the cluster has removed
     * @param onPaused called if this object must be replaced after a long pause of the process
     */
    public MembershipRuntime(
            NodeContext context,
            ClusterSettings settings,
            SeedList seeds,
            Collection<ClusterProtocol> protocols,
            MembershipListeners listeners,
            SwimGossip gossip,
            Consumer<String> onConflict,
            Consumer<String> onEviction,
            Consumer<String> onRemoval,
            Consumer<MembershipRuntime> onPaused) {
        this.context = context;
        this.timerLoop = context.timerLoop();
        this.settings = settings;
        this.linkSettings = settings.links();
        this.partitionMonitor = new PartitionMonitor(listeners, timerLoop, settings.quorum());
        this.onConflict = onConflict;
        this.onEviction = onEviction;
        this.onRemoval = onRemoval;
        this.onPaused = onPaused;
        this.knownNodes = new KnownNodesFile(context.nodesFile());
        this.links =
                new ClusterLinkManager(
                        context,
                        settings,
                        seeds,
                        partitionMonitor,
                        knownNodes,
                        manager ->
                                new SwimProtocol(
                                        manager, gossip, settings.links().resumeTimeout()));
        protocols.forEach(links::add);
        this.discovery = new NodeDiscovery(links, seeds, timerLoop, this::onNameTaken);
    }

    /** Starts discovery, once {@link #accept} receives the inbound connections. */
    public void start(boolean hasSeeds) {
        Map<String, KnownNodesFile.Entry> previousNodes = knownNodes.read();
        boolean expectsPeers = !previousNodes.isEmpty() || hasSeeds;
        partitionMonitor.start(context.self(), expectsPeers);
        startDiscoveryTimeout();
        previousNodes.forEach(links::addNode);
        discovery.start();
        scheduleCheck(Duration.ZERO);
    }

    private void scheduleCheck(Duration delay) {
        long dueNanos = timerLoop.nanoTime() + delay.toNanos();
        timerLoop.schedule(() -> checkMembers(dueNanos), delay);
    }

    /** Returns the delay of a timer, less the time that other nodes need to notice an outage. */
    private Duration silence(long dueNanos) {
        return Duration.ofNanos(timerLoop.nanoTime() - dueNanos)
                .minus(linkSettings.heartbeatInterval())
                .minus(linkSettings.heartbeatTimeout());
    }

    private void checkMembers(long dueNanos) {
        if (closed) {
            return;
        }
        if (partitionMonitor.isolateAfterPause(context.self(), silence(dueNanos))) {
            onPaused.accept(this);
            return;
        }
        scheduleCheck(GRACE);
        links.synchronizeMembers().forEach(onRemoval);
        Duration timeout = settings.evictionTimeout();
        if (timeout.isPositive()) {
            links.evictionCandidates(timeout).forEach(onEviction);
        }
    }

    public ClusterLinkManager links() {
        return links;
    }

    /** Applies settings with an unchanged address, without closing any link. */
    public void configure(ClusterSettings next, SeedList seeds) {
        settings = next;
        partitionMonitor.setQuorum(next.quorum());
        links.configure(next);
        discovery.updateSeeds(seeds);
    }

    /** Notifies the other nodes and closes all connections. */
    public void close() {
        closed = true;
        discovery.close();
        links.close();
    }

    public boolean isClosed() {
        return closed;
    }

    public void collect(Sink sink) {
        rejections.collect(sink);
        partitionMonitor.collect(sink);
        links.collect(sink);
    }

    /** No link is possible before the store is loaded, so that time does not count. */
    private void startDiscoveryTimeout() {
        if (context.identity().get().isPresent()) {
            timerLoop.schedule(this::onDiscoveryTimeout, settings.discoveryTimeout());
        } else if (!closed) {
            timerLoop.schedule(this::startDiscoveryTimeout, GRACE);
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
                    String.join(", ", settings.seeds()));
        }
    }

    /**
     * Reports a name conflict only if it persists: peers may not have noticed yet that this node's
     * previous process ended.
     */
    private synchronized void onNameTaken(String message) {
        long now = System.nanoTime();
        boolean isNewConflict = now - lastConflictNanos > 2 * NAME_CONFLICT_TIMEOUT.toNanos();
        lastConflictNanos = now;
        if (conflictStartNanos == 0 || isNewConflict) {
            conflictStartNanos = now;
            isConflictLogged = false;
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

    /** Initializes a connection that the listener has accepted. */
    public void accept(SocketListener source, Channel channel, boolean overLimit) {
        boolean secure = NettyChannels.isSecure(channel);
        Consumer<Throwable> onFailure =
                cause -> rejections.report(channel.remoteAddress(), tlsFailure(cause));
        var initializer =
                new LinkInitializer(
                        secure, open -> startHandshake(source, open, overLimit), onFailure);
        channel.pipeline().addLast(initializer);
    }

    private LinkConnection startHandshake(
            SocketListener source, Channel channel, boolean overLimit) {
        ConnectionInfo info = source.connectionInfo(channel, "cluster");
        var connection = new LinkConnection(channel, context.loops(), info, linkSettings);
        var handshake = new InboundHandshake(connection, links, rejections);
        connection.attach(handshake);
        if (overLimit) {
            handshake.reject(Reason.TOO_MANY.exception("too many connections"));
        }
        return connection;
    }
}
