package io.patchbay.cluster.link;

import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.cluster.channel.ResumableChannel;
import io.patchbay.cluster.wire.NetworkPath;
import io.patchbay.net.TrafficCounters;
import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.cluster.ProtocolVersions;
import io.patchbay.support.metrics.ScopedSink;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The state kept for one other node: its membership, the paths to it, and the channels on them. Its
 * {@link LinkState} follows from these and from the time since the path was lost. Guarded by the
 * {@link ClusterLinkManager} lock; the public methods are thread-safe.
 */
public final class NodeLink {
    private static final Logger LOG = LoggerFactory.getLogger(NodeLink.class);
    private static final long SKEW_MAX_MS = 5_000;

    /** How long this node looks for a path to a non-member that a membership message is for. */
    private static final Duration DEMAND_TIMEOUT = Duration.ofSeconds(5);

    /** The time to reconnect or find an indirect path before a node counts as unreachable. */
    private static final Duration PATH_GRACE = Duration.ofSeconds(1);

    /** Shorter, because the node has already been silent for the heartbeat timeout. */
    private static final Duration PATH_GRACE_AFTER_TIMEOUT = Duration.ofMillis(500);

    /** Added to the resume timeout, for reconnecting after the network has recovered. */
    private static final Duration RECONNECT_ALLOWANCE = Duration.ofSeconds(3);

    /** The time that a restarted node has to reach a node whose absence is about to expire. */
    private static final Duration RESTART_ALLOWANCE = Duration.ofMinutes(1);

    final LinkPaths paths = new LinkPaths();
    final TrafficCounters traffic;

    /** At most one per key. May be read from any thread. */
    final List<ResumableChannel> channels = new CopyOnWriteArrayList<>();

    /** Whether the node is listed: it is a member of the store, or has had a path to this node. */
    volatile boolean isKnown;

    /** Whether the node has announced its departure and has not returned. */
    volatile boolean hasLeft;

    /**
     * For how long the node had left when this node restarted, or {@code null} if it had not left
     * or has returned. Such a node is dialed again, because it may have returned meanwhile.
     */
    @Nullable Duration earlierAbsence;

    boolean isReconcileScheduled;

    private final String name;

    /** Until then, the membership protocol needs a path even if the node is not a member. */
    private final Deadline demandEnd = new Deadline();

    /** The end of {@link LinkState#RECONNECTING}. */
    private final Deadline graceEnd = new Deadline();

    /** The end of {@link LinkState#SUSPENDED}. */
    private final Deadline resumeEnd = new Deadline();

    /** The earliest time to synchronize the membership tables, which gives gossip a head start. */
    private final Deadline nextSync = new Deadline();

    /** The earliest time to request missing channels, which paces the retries. */
    private final Deadline nextOpen = new Deadline();

    /** The path that the channels were last told to use. */
    private @Nullable NetworkPath activePath;

    /** The process that answered on the most recent path. */
    private @Nullable Node peer;

    /** Whether the membership tables must be synchronized after an outage. */
    private boolean needsSync;

    /** Includes earlier processes of the node until the membership protocol removes them. */
    private final List<Member> members = new ArrayList<>();

    private volatile String address;
    private volatile @Nullable Node reachableNode;
    private volatile long skewMillis;
    private volatile int version = ProtocolVersions.SUPPORTED.oldest();
    private BootstrapVote vote = BootstrapVote.WAIT;

    /** The nodes that this one knows to be leaving, according to its latest status. */
    List<String> leaving = List.of();

    /** The {@link System#nanoTime} at which the node was last a member. */
    private long lastMemberNanos = System.nanoTime();

    NodeLink(String name, String address, TrafficCounters traffic) {
        this.name = name;
        this.address = address;
        this.traffic = traffic;
    }

    /** Returns the name of the remote node. */
    public String name() {
        return name;
    }

    public boolean hasLeft() {
        return hasLeft;
    }

    /** Returns whether the node is dialed, and missed if it is unreachable. */
    boolean isExpected() {
        return !hasLeft && !address.isEmpty();
    }

    /** Returns the advertised address of the remote node; empty if only the store knows it. */
    public String address() {
        return address;
    }

    void setAddress(String newAddress) {
        address = newAddress;
    }

    /** Returns the protocol version negotiated last, or the oldest one if there is none yet. */
    public int version() {
        return version;
    }

    void setVersion(int negotiated) {
        version = negotiated;
    }

    /** Returns the remote node, or {@code null} if it is unreachable. */
    public @Nullable Node node() {
        return reachableNode;
    }

    @Nullable Node peer() {
        return peer;
    }

    @Nullable NetworkPath activePath() {
        return activePath;
    }

    /** Records that a new process has answered, which cannot resume the channels of the old one. */
    void onRestarted(Node process) {
        terminateChannels("the node has restarted");
        peer = process;
    }

    /** Cuts off a node that has joined another cluster. */
    void onPeerRejected() {
        paths.abort();
        peer = null;
    }

    /** Ends this link. The reason completes "because" in the log. */
    void close(String reason) {
        reachableNode = null;
        terminateChannels(reason);
        paths.close();
    }

    /** Starts the timers of an outage. */
    void onPathLost(Duration resumeTimeout) {
        boolean hasTimedOut = activePath != null && activePath.connection().hasTimedOut();
        graceEnd.set(hasTimedOut ? PATH_GRACE_AFTER_TIMEOUT : PATH_GRACE);
        resumeEnd.set(resumeTimeout.plus(RECONNECT_ALLOWANCE));
        setActivePath(null);
    }

    /** Moves the channels to a new path, or makes them wait for one. */
    void setActivePath(@Nullable NetworkPath path) {
        activePath = path;
        channels.forEach(channel -> channel.setPath(path));
    }

    private LinkState state() {
        if (member() == null) {
            return LinkState.NOT_MEMBER;
        }
        if (activePath != null) {
            return LinkState.REACHABLE;
        }
        boolean wasReachable = Objects.equals(reachableNode, peer);
        if (wasReachable && !graceEnd.hasPassed()) {
            return LinkState.RECONNECTING;
        }
        return resumeEnd.hasPassed() ? LinkState.EXPIRED : LinkState.SUSPENDED;
    }

    /** Applies the current state to the channels, and returns whether {@link #node} has changed. */
    boolean updateState() {
        Node previous = reachableNode;
        LinkState state = state();
        switch (state) {
            case NOT_MEMBER -> terminateChannels("the node is no longer a member");
            case REACHABLE, RECONNECTING -> {
                if (previous == null) {
                    LOG.info("Cluster: node {} is reachable", peer);
                }
            }
            case SUSPENDED -> {
                if (previous != null) {
                    LOG.warn(
                            "Cluster: node {} is unreachable, directly and through other nodes",
                            previous);
                    needsSync = true;
                    channels.forEach(ResumableChannel::suspend);
                }
            }
            case EXPIRED ->
                    terminateChannels("the node was unreachable for longer than resume.timeout");
        }
        if (!state.isReachable() && activePath == null) {
            clearStatus();
        }
        reachableNode = state.isReachable() ? peer : null;
        return !Objects.equals(previous, reachableNode);
    }

    /** Keeps a membership message until there is a path, and asks for one for a while. */
    void enqueueMembershipMessage(byte[] message) {
        paths.enqueue(message);
        demandEnd.set(DEMAND_TIMEOUT);
    }

    boolean needsPath() {
        return hasMembers() || !demandEnd.hasPassed();
    }

    /** Returns whether the link needs no attention until the next event. */
    boolean isSettled() {
        return paths.connectionCount() == 1 && reachableNode != null && !needsSync;
    }

    /** Returns whether an outage has left suspicions that the two nodes must refute. */
    boolean needsSync() {
        return needsSync;
    }

    boolean isSyncDue() {
        return activePath != null && (needsSync || member() == null) && nextSync.hasPassed();
    }

    void delaySync(Duration delay) {
        nextSync.set(delay);
    }

    /** Called after a synchronization with any node. Gossip passes it on to those with a path. */
    void onSynchronized() {
        needsSync &= activePath == null;
    }

    boolean isOpenDue() {
        return nextOpen.hasPassed();
    }

    void delayOpen(Duration delay) {
        nextOpen.set(delay);
    }

    /** Returns whether there is a direct connection to the node. */
    public boolean isConnected() {
        return paths.direct() != null;
    }

    /** Returns the name of the node that forwards the traffic, if any. */
    public Optional<String> via() {
        return Optional.ofNullable(paths.indirect()).map(LinkPaths.Indirect::node);
    }

    /** Returns the number of connections in use: the shared one and those of busy channels. */
    public int connectionCount() {
        long dedicated = channels.stream().filter(ResumableChannel::hasDedicatedConnection).count();
        return (isConnected() ? 1 : 0) + (int) dedicated;
    }

    void putMember(Member member) {
        earlierAbsence = null;
        members.replaceAll(other -> other.id().equals(member.id()) ? member : other);
        if (!members.contains(member)) {
            members.add(member);
        }
    }

    /** Removes a member and returns whether it was present. */
    boolean removeMember(String id) {
        boolean isRemoved = members.removeIf(member -> member.id().equals(id));
        if (isRemoved) {
            lastMemberNanos = System.nanoTime();
        }
        return isRemoved;
    }

    /** Returns the member entry of the {@link #peer}, or {@code null} if it is not a member. */
    @Nullable Member member() {
        for (Member member : members.reversed()) {
            if (member.node().equals(peer)) {
                return member;
            }
        }
        return null;
    }

    boolean hasMembers() {
        return !members.isEmpty();
    }

    /** Returns whether the node has had neither membership nor a path for the given duration. */
    boolean isAbsentFor(Duration duration) {
        return members.isEmpty() && paths.current() == null && absence().compareTo(duration) > 0;
    }

    private Duration absence() {
        Duration observed = Duration.ofNanos(System.nanoTime() - lastMemberNanos);
        return earlierAbsence != null && observed.compareTo(RESTART_ALLOWANCE) > 0
                ? observed.plus(earlierAbsence)
                : observed;
    }

    /** Returns whether the node has left, before or after a restart of this node. */
    boolean isDeparted() {
        return hasLeft || earlierAbsence != null;
    }

    KnownNodesFile.Entry toEntry() {
        Duration minutes = absence().truncatedTo(ChronoUnit.MINUTES);
        boolean keepsEarlier = earlierAbsence != null && earlierAbsence.compareTo(minutes) > 0;
        Optional<Duration> absence = Optional.ofNullable(keepsEarlier ? earlierAbsence : minutes);
        return new KnownNodesFile.Entry(address, absence.filter(time -> isDeparted()));
    }

    /** Removes and closes all channels. The reason completes "because" in the log. */
    void terminateChannels(String reason) {
        channels.forEach(channel -> channel.terminate(reason));
        channels.clear();
    }

    BootstrapVote vote() {
        return vote;
    }

    void vote(BootstrapVote received) {
        vote = received;
    }

    /** Forgets what the node has reported, because it can no longer update it. */
    private void clearStatus() {
        vote = BootstrapVote.WAIT;
        skewMillis = 0;
    }

    /** Records how far the remote clock is ahead of the local one. */
    void updateClockSkew(long aheadMillis) {
        // Network delay makes a remote clock appear behind, never ahead, so only positive skew is
        // reliable.
        boolean wasSkewed = skewMillis > SKEW_MAX_MS;
        boolean isSkewed = aheadMillis > SKEW_MAX_MS;
        skewMillis = aheadMillis;
        if (isSkewed && !wasSkewed) {
            LOG.warn(
                    "Cluster: the clock of node {} is {} ms ahead of the local clock;"
                            + " conflicting writes may be resolved in the wrong order",
                    name,
                    aheadMillis);
        } else if (wasSkewed && !isSkewed) {
            LOG.info("Cluster: the clock skew of node {} is within the limit again", name);
        }
    }

    public long skewMillis() {
        return skewMillis;
    }

    /** Returns the number of open channels per protocol. */
    public Map<String, Integer> channelCounts() {
        var counts = new TreeMap<String, Integer>();
        for (ResumableChannel channel : channels) {
            if (channel.isOpen()) {
                counts.merge(channel.descriptor().key().protocol(), 1, Integer::sum);
            }
        }
        return counts;
    }

    public void collect(Sink target) {
        var sink = new ScopedSink(target, "patchbay_cluster_", "node", name);
        sink.gauge(
                "link_up",
                "Whether the remote node is a member and is reachable, directly or"
                        + " through a third node",
                node() == null ? 0 : 1);
        sink.gauge(
                "link_indirect",
                "Whether the traffic to the remote node passes through a third node",
                via().isPresent() ? 1 : 0);
        sink.gauge(
                "link_connections",
                "Connections to the remote node: the shared one, and one per busy" + " channel",
                connectionCount());
        sink.gauge(
                "clock_skew_seconds",
                "Time by which the remote node's clock is ahead; more than 5 seconds is"
                        + " also logged",
                skewMillis / 1_000.0);
        sink.counter(
                "link_received_bytes_total",
                "Bytes received from the remote node",
                traffic.bytesReceived());
        sink.counter("link_sent_bytes_total", "Bytes sent to the remote node", traffic.bytesSent());
        sink.counter(
                "link_received_messages_total",
                "Messages received from the remote node",
                traffic.framesReceived());
        sink.counter(
                "link_sent_messages_total",
                "Messages sent to the remote node",
                traffic.framesSent());
    }
}
