package io.patchbay.bridge.mapping;

import io.patchbay.api.session.LocalSessions;
import io.patchbay.bridge.failover.QueueReplicator;
import io.patchbay.bridge.queue.FormatLookup;
import io.patchbay.spi.session.EventTaps;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The dependencies shared by all mappings.
 *
 * @param isRoutingReady whether startup has advanced far enough for inbound mappings to publish
 * @param directory the queue directory
 * @param origin the cluster identifier
 * @param broker the router properties exposed to expressions as {@code broker}
 * @param shardAssignment selects the node that consumes for a mapping
 * @param replicator replicates queues to a second node
 */
public record BridgeContext(
        LocalSessions sessions,
        EventTaps taps,
        BooleanSupplier isRoutingReady,
        FormatLookup formats,
        Path directory,
        Supplier<String> origin,
        Map<String, Object> broker,
        ShardAssignment shardAssignment,
        QueueReplicator replicator,
        MappingData data,
        ConverterRegistry converters) {
    /** Returns the router properties, with the name of this node once it is known. */
    @Override
    public Map<String, Object> broker() {
        var properties = new HashMap<>(broker);
        String node = shardAssignment.localNodeName();
        if (!node.isEmpty()) {
            properties.put("node", node);
        }
        return properties;
    }

    /**
     * Returns a name for a mapping's sink that is unique per node, because brokers disconnect a
     * client when another connects with the same ID.
     */
    public String sinkName(String mapping) {
        String node = shardAssignment.localNodeName();
        return node.isEmpty() ? mapping : mapping + "-" + node;
    }
}
