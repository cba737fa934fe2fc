package io.patchbay.cluster.link;

import io.patchbay.api.cluster.ClusterProtocol;
import io.patchbay.api.cluster.Node;
import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.cluster.handshake.HandshakeRequest;
import io.patchbay.cluster.wire.LinkConnection;
import io.patchbay.net.TrafficCounters;
import io.patchbay.support.metrics.ScopedSink;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The connections to one other node: a control connection, which tracks reachability, and the
 * channels of the protocols that both nodes support. Guarded by the {@link ClusterLinkManager}
 * lock.
 */
public final class NodeLink {
    /** Identifies one channel of a protocol. */
    record ChannelKey(String protocol, int index) {}

    private static final Logger LOG = LoggerFactory.getLogger(NodeLink.class);
    private static final long SKEW_MAX_MS = 5_000;

    private final String name;
    private final TrafficCounters traffic;
    private final Map<ChannelKey, LinkConnection> channels = new HashMap<>();
    private final Set<ChannelKey> dialing = new HashSet<>();
    private String address;
    private @Nullable LinkConnection control;
    private @Nullable Node node;
    private Set<String> protocols = Set.of();
    private BootstrapVote vote = BootstrapVote.WAIT;
    private int failures;
    private long skewMillis;

    /** The {@link System#nanoTime} at which any node last reported a link to the remote node. */
    private long lastSeenNanos = System.nanoTime();

    NodeLink(String name, String address, TrafficCounters traffic) {
        this.name = name;
        this.address = address;
        this.traffic = traffic;
    }

    /** Returns the name of the remote node. */
    public String name() {
        return name;
    }

    /** Returns the advertised address of the remote node. */
    public String address() {
        return address;
    }

    void setAddress(String newAddress) {
        address = newAddress;
    }

    TrafficCounters traffic() {
        return traffic;
    }

    /** Returns the connected node, or {@code null} if the link is down. */
    public @Nullable Node node() {
        return node;
    }

    @Nullable LinkConnection control() {
        return control;
    }

    void markUp(HandshakeRequest remote, LinkConnection connection) {
        node = remote.node();
        address = remote.address();
        control = connection;
        failures = 0;
    }

    /** Records that some node is, or just was, connected to the remote node. */
    void markSeen() {
        lastSeenNanos = System.nanoTime();
    }

    /** Returns whether no node has reported a link to the remote node for the given duration. */
    boolean isUnreachableFor(Duration duration) {
        return node == null && System.nanoTime() - lastSeenNanos > duration.toNanos();
    }

    /** Marks the control connection as lost and aborts all channels. */
    void markDown() {
        markSeen();
        control = null;
        node = null;
        protocols = Set.of();
        vote = BootstrapVote.WAIT;
        List.copyOf(channels.values()).forEach(channel -> channel.loop().execute(channel::abort));
    }

    BootstrapVote vote() {
        return vote;
    }

    void vote(BootstrapVote received) {
        vote = received;
    }

    /** Sets the protocols that the remote node supports. */
    void offers(Set<String> names) {
        protocols = names;
    }

    boolean offers(ClusterProtocol protocol) {
        return protocols.contains(protocol.name());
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

    /**
     * Reserves a channel for dialing. Returns {@code false} if it is already open or being dialed.
     */
    boolean reserve(ChannelKey key) {
        return !channels.containsKey(key) && dialing.add(key);
    }

    void release(ChannelKey key) {
        dialing.remove(key);
    }

    boolean hasChannel(ChannelKey key) {
        return channels.containsKey(key);
    }

    void addChannel(ChannelKey key, LinkConnection connection) {
        dialing.remove(key);
        channels.put(key, connection);
    }

    void removeChannel(ChannelKey key, LinkConnection connection) {
        channels.remove(key, connection);
    }

    /** Closes the channels of a protocol that was unregistered. */
    void closeChannels(ClusterProtocol protocol) {
        channels.forEach(
                (key, connection) -> {
                    if (key.protocol().equals(protocol.name())) {
                        connection.loop().execute(() -> connection.close(CloseReason.GOING_AWAY));
                    }
                });
    }

    /** Returns the number of open channels per protocol. */
    public Map<String, Integer> channelCounts() {
        var counts = new TreeMap<String, Integer>();
        channels.keySet().forEach(key -> counts.merge(key.protocol(), 1, Integer::sum));
        return counts;
    }

    /** Counts a failed connection attempt and returns the number of consecutive failures. */
    int incrementFailures() {
        return ++failures;
    }

    public void collect(Sink target) {
        var sink = new ScopedSink(target, "patchbay_cluster_", "node", name);
        sink.gauge("link_up", "Whether the remote node is reachable", node == null ? 0 : 1);
        sink.gauge(
                "clock_skew_seconds",
                "Offset of the remote node's clock from the local clock",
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

    /** Runs an action on the loop of the control connection if the link is up. */
    void withControl(Consumer<LinkConnection> action) {
        LinkConnection current = control;
        if (current != null) {
            current.loop().execute(() -> action.accept(current));
        }
    }
}
