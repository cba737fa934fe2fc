package io.patchbay.cluster;

import io.patchbay.api.cluster.ChannelUser;
import io.patchbay.api.cluster.Node;
import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.transport.netty.Traffic;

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

/**
 * What there is between this node and another one: a control connection, by which both know of each
 * other, and the channels of the users that both have. Guarded by the lock of {@link Links}.
 */
final class Link {
    /** One of the channels of a user. */
    record Slot(String user, int index) {}

    private static final Logger LOG = LoggerFactory.getLogger(Link.class);
    private static final long SKEW_MAX_MS = 5_000;

    private final String name;
    private final Traffic traffic;
    private final Map<Slot, LinkConnection> channels = new HashMap<>();
    private final Set<Slot> dialing = new HashSet<>();
    private String address;
    private @Nullable LinkConnection control;
    private @Nullable Node node;
    private Set<String> users = Set.of();
    private BootstrapVote vote = BootstrapVote.WAIT;
    private int failures;
    private long skewMillis;

    /** When somebody heard of the other node last, by {@link System#nanoTime}. */
    private long heardOf = System.nanoTime();

    Link(String name, String address, Traffic traffic) {
        this.name = name;
        this.address = address;
        this.traffic = traffic;
    }

    /** The name of the other node. */
    String name() {
        return name;
    }

    /** Where the other node can be reached. */
    String address() {
        return address;
    }

    void moveTo(String newAddress) {
        address = newAddress;
    }

    Traffic traffic() {
        return traffic;
    }

    /** The run that can be reached now; null if none can. */
    @Nullable Node node() {
        return node;
    }

    @Nullable LinkConnection control() {
        return control;
    }

    void up(Hello other, LinkConnection connection) {
        node = other.node();
        address = other.address();
        control = connection;
        failures = 0;
    }

    /** Some node is linked with it, or was until now. */
    void heardOf() {
        heardOf = System.nanoTime();
    }

    /** Whether nobody has been linked with it for so long, as far as is known here. */
    boolean isAwayFor(Duration time) {
        return node == null && System.nanoTime() - heardOf > time.toNanos();
    }

    /** Every channel ends with the control connection. */
    void down() {
        heardOf();
        control = null;
        node = null;
        users = Set.of();
        vote = BootstrapVote.WAIT;
        List.copyOf(channels.values()).forEach(Link::abort);
    }

    BootstrapVote vote() {
        return vote;
    }

    void vote(BootstrapVote received) {
        vote = received;
    }

    /** Which users the other node has. */
    void offers(Set<String> names) {
        users = names;
    }

    boolean offers(ChannelUser user) {
        return users.contains(user.name());
    }

    /** How far the clock of the other node is ahead of ours. */
    void clock(long aheadMillis) {
        // What was long on its way seems to come from the past; nothing seems to come from the
        // future.
        boolean was = skewMillis > SKEW_MAX_MS;
        boolean is = aheadMillis > SKEW_MAX_MS;
        skewMillis = aheadMillis;
        if (is && !was) {
            LOG.warn(
                    "Cluster: the clock of {} is {} ms ahead of that of this node: of changes made"
                            + " on both the wrong one may win",
                    name,
                    aheadMillis);
        } else if (was && !is) {
            LOG.info("Cluster: the clocks of {} and this node agree again", name);
        }
    }

    long skewMillis() {
        return skewMillis;
    }

    /** Whether that slot is free, which it is not from now on. */
    boolean reserve(Slot slot) {
        return !channels.containsKey(slot) && dialing.add(slot);
    }

    void release(Slot slot) {
        dialing.remove(slot);
    }

    boolean has(Slot slot) {
        return channels.containsKey(slot);
    }

    void open(Slot slot, LinkConnection connection) {
        dialing.remove(slot);
        channels.put(slot, connection);
    }

    void closed(Slot slot, LinkConnection connection) {
        channels.remove(slot, connection);
    }

    /** The channels of a user that is gone end. */
    void close(ChannelUser user) {
        channels.forEach(
                (slot, connection) -> {
                    if (slot.user().equals(user.name())) {
                        connection.loop().execute(() -> connection.close(CloseReason.GOING_AWAY));
                    }
                });
    }

    /** The open channels of each user. */
    Map<String, Integer> channels() {
        var counts = new TreeMap<String, Integer>();
        channels.keySet().forEach(slot -> counts.merge(slot.user(), 1, Integer::sum));
        return counts;
    }

    /** How often in a row the other node could not be reached. */
    int failedAgain() {
        return ++failures;
    }

    void collect(Sink sink) {
        String[] labels = {"node", name};
        sink.gauge(
                "patchbay_cluster_link_up",
                "Whether the other node can be reached",
                node == null ? 0 : 1,
                labels);
        sink.gauge(
                "patchbay_cluster_clock_skew_seconds",
                "How far the clock of the other node is ahead",
                skewMillis / 1_000.0,
                labels);
        sink.counter(
                "patchbay_cluster_link_received_bytes_total",
                "Bytes received from the other node",
                traffic.bytesReceived(),
                labels);
        sink.counter(
                "patchbay_cluster_link_sent_bytes_total",
                "Bytes sent to the other node",
                traffic.bytesSent(),
                labels);
        sink.counter(
                "patchbay_cluster_link_received_messages_total",
                "Messages received from the other node",
                traffic.framesReceived(),
                labels);
        sink.counter(
                "patchbay_cluster_link_sent_messages_total",
                "Messages sent to the other node",
                traffic.framesSent(),
                labels);
    }

    static void abort(LinkConnection connection) {
        connection.loop().execute(connection::abort);
    }
}
