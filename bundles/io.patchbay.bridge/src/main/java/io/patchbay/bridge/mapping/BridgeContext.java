package io.patchbay.bridge.mapping;

import io.patchbay.api.session.EventTaps;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.bridge.failover.QueueReplicator;
import io.patchbay.bridge.queue.FormatLookup;

import java.nio.file.Path;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * What all mappings share.
 *
 * @param isRoutingReady whether startup has advanced far enough for inbound mappings to publish
 * @param directory where their queues are
 * @param origin names the cluster
 * @param broker what expressions can read of this router as {@code broker}
 * @param shardAssignment which node receives for a mapping
 * @param replicator has queues on a second node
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
        QueueReplicator replicator) {}
