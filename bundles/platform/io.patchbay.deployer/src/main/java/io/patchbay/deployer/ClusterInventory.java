package io.patchbay.deployer;

import io.patchbay.api.management.NodeResults;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.spi.cluster.ClusterChannel;
import io.patchbay.spi.cluster.ClusterProtocol;
import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.cluster.UnknownData;
import io.patchbay.wamp.Uri;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Exchanges the list of running bundles with the other nodes, so that lasting differences become a
 * problem without anyone asking. Each message is the sender's complete inventory: a JSON object
 * with the version and checksum by symbolic name. Other JSON values are left to newer releases.
 * Thread-safe.
 */
final class ClusterInventory implements ClusterProtocol {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterInventory.class);
    private static final Set<String> FIELDS = Set.of("version", "sha256");
    private static final int MAX_NAMED_BUNDLES = 5;

    /** Nodes differ briefly during every rollout. */
    static final Duration GRACE = Duration.ofSeconds(30);

    private final Set<Channel> channels = ConcurrentHashMap.newKeySet();
    private volatile Map<String, Object> local = Map.of();

    /** When each node was first seen to differ, in nanoseconds. Guarded by this object. */
    private final Map<String, Long> differingSince = new HashMap<>();

    @Override
    public String name() {
        return "bundles";
    }

    @Override
    public ConnectionHandler open(ClusterChannel connection, Node node, int index) {
        var channel = new Channel(connection, node.name());
        channels.add(channel);
        channel.send();
        return channel;
    }

    /** Returns the version and checksum of each running bundle. */
    static Map<String, Object> of(List<BundleStatus> bundles) {
        var inventory = new TreeMap<String, Object>();
        for (BundleStatus bundle : bundles) {
            if (bundle.isCurrent()) {
                var build = new TreeMap<>(bundle.toJson());
                build.keySet().retainAll(FIELDS);
                inventory.put(bundle.name(), build);
            }
        }
        return inventory;
    }

    /** Sends the running bundles to the other nodes if they have changed. */
    void update(List<BundleStatus> bundles) {
        Map<String, Object> inventory = of(bundles);
        if (!inventory.equals(local)) {
            local = inventory;
            channels.forEach(Channel::send);
        }
    }

    /** Returns the latest inventory of each connected node. */
    Map<String, Map<?, ?>> received() {
        var inventories = new HashMap<String, Map<?, ?>>();
        channels.forEach(channel -> inventories.put(channel.node, channel.inventory));
        return inventories;
    }

    /** Describes each node that has differed for {@link #GRACE}. Must be called periodically. */
    synchronized Map<String, String> lastingDifferences(long nowNanos) {
        var messages = new HashMap<String, String>();
        for (var peer : received().entrySet()) {
            List<String> names = differingNames(List.of(local, peer.getValue()));
            if (!names.isEmpty()) {
                differingSince.putIfAbsent(peer.getKey(), nowNanos);
                String bundles =
                        names.size() > MAX_NAMED_BUNDLES
                                ? names.size() + " bundles"
                                : String.join(", ", names);
                messages.put(peer.getKey(), "differs from this node in " + bundles);
            }
        }
        differingSince.keySet().retainAll(messages.keySet());
        messages.keySet()
                .removeIf(
                        node ->
                                nowNanos - differingSince.getOrDefault(node, nowNanos)
                                        < GRACE.toNanos());
        return messages;
    }

    /** Ignores empty inventories, whose nodes are still starting. */
    private static List<String> differingNames(Collection<Map<?, ?>> inventories) {
        List<Map<?, ?>> known = inventories.stream().filter(each -> !each.isEmpty()).toList();
        var names = new TreeSet<String>();
        known.forEach(bundles -> bundles.keySet().forEach(name -> names.add("" + name)));
        names.removeIf(name -> known.stream().map(each -> each.get(name)).distinct().count() == 1);
        return List.copyOf(names);
    }

    /**
     * Returns the compared nodes, the members whose bundles are unknown and, for each bundle that
     * differs, what each node runs.
     */
    static Map<String, Object> compare(NodeResults results) {
        var inventories = new TreeMap<String, Map<?, ?>>();
        results.byNode().forEach((node, bundles) -> inventories.put(node, bundles.asMap()));
        var differences = new ArrayList<Object>();
        for (String name : differingNames(inventories.values())) {
            var builds = new LinkedHashMap<String, Object>();
            inventories.forEach((node, bundles) -> builds.put(node, bundles.get(name)));
            differences.add(Map.of("name", name, "nodes", builds));
        }
        return Map.of(
                "nodes",
                List.copyOf(inventories.keySet()),
                "unanswered_nodes",
                results.unanswered(),
                "differences",
                differences);
    }

    private final class Channel implements ConnectionHandler {
        private final ClusterChannel connection;
        private final String node;
        private volatile Map<?, ?> inventory = Map.of();

        Channel(ClusterChannel connection, String node) {
            this.connection = connection;
            this.node = node;
        }

        void send() {
            connection.loop().execute(this::write);
        }

        private void write() {
            byte[] message = Json.write(local);
            connection.send(message, message.length, message, 0, 0);
        }

        @Override
        public void receive(byte[] data, int offset, int length) {
            try {
                byte[] message = Arrays.copyOfRange(data, offset, offset + length);
                if (Json.readSmall(message) instanceof Map<?, ?> bundles) {
                    inventory = withoutUnknownFields(bundles);
                } else {
                    connection.onSkipped(UnknownData.MESSAGE);
                }
            } catch (InvalidJsonException e) {
                LOG.warn("Ignoring the invalid bundle list of node {}: {}", node, e.getMessage());
            }
        }

        private Map<?, ?> withoutUnknownFields(Map<?, ?> bundles) {
            var known = new LinkedHashMap<Object, Object>();
            bundles.forEach(
                    (name, build) -> {
                        if (build instanceof Map<?, ?> fields) {
                            var copy = new LinkedHashMap<Object, Object>(fields);
                            copy.keySet().retainAll(FIELDS);
                            known.put(name, copy);
                        }
                    });
            if (!known.equals(bundles)) {
                connection.onSkipped(UnknownData.FIELD);
            }
            return known;
        }

        @Override
        public void onProtocolViolation(String message) {
            // Never called on cluster channels.
        }

        @Override
        public void drained() {
            // Messages are small and rare.
        }

        @Override
        public void shutDown(Uri reason) {
            connection.close(CloseReason.NORMAL);
        }

        @Override
        public void closed() {
            channels.remove(this);
        }
    }
}
