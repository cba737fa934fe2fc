package io.patchbay.itests.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.security.merge.SecurityMergeRule;
import io.patchbay.spi.store.MergeRule;
import io.patchbay.store.replication.replica.ConflictPriority;
import io.patchbay.store.replication.replica.Replica;
import io.patchbay.store.replication.replica.ReplicationMessage;
import io.patchbay.testsupport.MemoryStore;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Nodes that are connected by ordered channels, whose messages are delivered on request. */
final class SimulatedCluster implements AutoCloseable {

    /** The security bundle's merge rule. */
    static final ConflictPriority SECURITY_RULES =
            new ConflictPriority() {
                private final MergeRule rule = new SecurityMergeRule();

                @Override
                public int priorityOf(String map, String key, byte[] value) {
                    return rule.priority(map, key, value);
                }

                @Override
                public byte[] merge(String map, String key, List<byte[]> values) {
                    return rule.merge(map, key, values);
                }
            };

    private static final int MESSAGE_LIMIT = 1 << 20;
    private static final long ANTI_ENTROPY_INTERVAL_MS = 11_000;

    final Random random;
    final ConflictPriority rules;
    final int pageBytes;
    volatile long now = 1_800_000_000_000L;

    /** Receives the sender and the receiver of each message that is delivered. */
    BiConsumer<String, String> onDelivery = (from, to) -> {};

    private final Map<String, SimulatedNode> nodes = new TreeMap<>();
    private final Map<Channel, Queue<ReplicationMessage>> channels = new LinkedHashMap<>();

    private record Channel(String from, String to) {}

    /** Starts connected nodes named {@code n0}, {@code n1} and so on. */
    SimulatedCluster(long seed, int size, ConflictPriority rules, int pageBytes) {
        this.random = new Random(seed);
        this.rules = rules;
        this.pageBytes = pageBytes;
        for (int i = 0; i < size; i++) {
            nodes.put("n" + i, new SimulatedNode(this, "n" + i, new MemoryStore(), i == 0));
        }
        heal();
    }

    List<SimulatedNode> nodes() {
        return List.copyOf(nodes.values());
    }

    synchronized void send(String from, String to, ReplicationMessage message) {
        Queue<ReplicationMessage> queue = channels.get(new Channel(from, to));
        if (queue != null) {
            queue.add(message);
        }
    }

    /** Opens new channels between two nodes, which then exchange their status. */
    void connect(SimulatedNode first, SimulatedNode second) {
        disconnect(first, second);
        channels.put(new Channel(first.name, second.name), new ArrayDeque<>());
        channels.put(new Channel(second.name, first.name), new ArrayDeque<>());
        first.apply(replica -> replica.protocol().onChannelOpened(second.name, MESSAGE_LIMIT));
        second.apply(replica -> replica.protocol().onChannelOpened(first.name, MESSAGE_LIMIT));
    }

    /** Closes the channels between two nodes and drops their messages. */
    void disconnect(SimulatedNode first, SimulatedNode second) {
        channels.remove(new Channel(second.name, first.name));
        if (channels.remove(new Channel(first.name, second.name)) != null) {
            first.apply(replica -> replica.protocol().onChannelClosed(second.name));
            second.apply(replica -> replica.protocol().onChannelClosed(first.name));
        }
    }

    /**
     * Drops the queued messages, so that later changes overtake them as those of a third node can.
     */
    void dropMessages() {
        channels.values().forEach(Queue::clear);
    }

    void isolate(SimulatedNode node) {
        nodes().forEach(other -> disconnect(node, other));
    }

    /** Restarts a node with the given disk, without connections. */
    SimulatedNode restart(SimulatedNode node, MemoryStore disk) {
        isolate(node);
        node.close();
        var restarted = new SimulatedNode(this, node.name, disk, false);
        restarted.skew = node.skew;
        nodes.put(node.name, restarted);
        return restarted;
    }

    /** Delivers the next message of a random channel, and returns whether there was one. */
    boolean deliverOne() {
        return deliverOne(SimulatedNode::apply);
    }

    /** Delivers all messages from within an operation, which cannot wait for its own node. */
    void deliverDuringOperation() {
        boolean hasMore = true;
        while (hasMore) {
            hasMore = deliverOne(SimulatedNode::applyWithoutWaiting);
        }
    }

    private boolean deliverOne(BiConsumer<SimulatedNode, Consumer<Replica>> receiver) {
        List<Channel> busy =
                channels.keySet().stream().filter(each -> !channels.get(each).isEmpty()).toList();
        if (busy.isEmpty()) {
            return false;
        }
        Channel channel = busy.get(random.nextInt(busy.size()));
        ReplicationMessage message = channels.get(channel).remove();
        onDelivery.accept(channel.from, channel.to);
        receiver.accept(
                nodes.get(channel.to),
                replica -> replica.protocol().onMessage(channel.from, message));
        return true;
    }

    void deliverAll() {
        for (int delivered = 0; deliverOne(); delivered++) {
            assertThat(delivered).as("messages without reaching quiescence").isLessThan(1_000_000);
        }
    }

    /** Lets enough time pass for a round of anti-entropy. */
    void tick() {
        now += ANTI_ENTROPY_INTERVAL_MS;
        nodes().forEach(node -> node.apply(Replica::tick));
    }

    /** Connects all nodes and lets them converge. */
    void heal() {
        for (SimulatedNode first : nodes()) {
            for (SimulatedNode second : nodes()) {
                if (first.name.compareTo(second.name) < 0) {
                    connect(first, second);
                }
            }
        }
        settle();
    }

    /** Runs anti-entropy until every node has polled each of its peers twice. */
    void settle() {
        deliverAll();
        for (int round = 0; round < 2 * nodes.size(); round++) {
            tick();
            deliverAll();
        }
    }

    @Override
    public void close() {
        nodes().forEach(SimulatedNode::close);
    }
}
