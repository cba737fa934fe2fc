package io.patchbay.bridge;

import io.patchbay.api.session.EventTaps;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.bridge.queue.Formats;
import io.patchbay.bridge.takeover.Replicator;

import java.nio.file.Path;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * What all mappings share.
 *
 * @param isRoutingReady whether startup has advanced far enough for inbound mappings to publish
 * @param folder where their queues are
 * @param origin names the cluster
 * @param broker what expressions can read of this router as {@code broker}
 * @param owners which node receives for a mapping
 * @param replicator has queues on a second node
 */
record Surroundings(
        LocalSessions sessions,
        EventTaps taps,
        BooleanSupplier isRoutingReady,
        Formats formats,
        Path folder,
        Supplier<String> origin,
        Map<String, Object> broker,
        Owners owners,
        Replicator replicator) {}
