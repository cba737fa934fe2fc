package io.patchbay.bridge.convert;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.RecordHeader;
import io.patchbay.wamp.Dict;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

/**
 * Detects forwarding loops. Events and records carry a path that lists the broker topics they have
 * passed through. Not thread-safe.
 */
public final class LoopDetector {
    /** The record header that carries the path. Events carry it in {@link #DETAIL}. */
    public static final String HEADER = "x-bridge-path";

    public static final String DETAIL = "x_bridge_path";

    /** A path of this length is treated as a loop. */
    private static final int MAX_HOPS = 16;

    private final Supplier<String> origin;
    private final String link;
    private String cachedOrigin = "";
    private String cachedTopic = "";
    private String cachedHopId = "";
    private List<RecordHeader> cachedHeaders = List.of();

    /**
     * Creates a detector.
     *
     * @param origin supplies the cluster ID, which may change after a new node joins
     * @param link the link name
     */
    public LoopDetector(Supplier<String> origin, String link) {
        this.origin = origin;
        this.link = link;
    }

    /** Returns whether the event has already passed through the broker topic. */
    boolean isLoop(Dict details, String targetTopic) {
        return !details.isEmpty() && hasVisited(path(details), targetTopic);
    }

    /** Returns whether this cluster sent the record to the topic that it was consumed from. */
    boolean isLoop(BridgeRecord record) {
        return hasVisited(record.headerText(HEADER), record.topic());
    }

    private boolean hasVisited(@Nullable String path, String brokerTopic) {
        if (path == null) {
            return false;
        }
        List<String> hops = List.of(path.split(",", -1));
        return hops.size() >= MAX_HOPS || hops.contains(hopId(brokerTopic));
    }

    /** Returns the headers of an outbound record, with the target topic appended to the path. */
    List<RecordHeader> outboundHeaders(
            Dict details, List<RecordHeader> mappingHeaders, String targetTopic) {
        String previousPath = details.isEmpty() ? null : path(details);
        String hop = hopId(targetTopic);
        if (previousPath == null && mappingHeaders.isEmpty()) {
            return cachedHeaders;
        }
        var headers = new ArrayList<>(mappingHeaders);
        headers.removeIf(header -> header.name().equals(HEADER));
        headers.add(RecordHeader.of(HEADER, previousPath == null ? hop : previousPath + "," + hop));
        return headers;
    }

    /** Returns the path of an inbound event, with the source topic appended. */
    public String inboundPath(BridgeRecord record) {
        String previousPath = record.headerText(HEADER);
        String hop = hopId(record.topic());
        return previousPath == null ? hop : previousPath + "," + hop;
    }

    private static @Nullable String path(Dict details) {
        return details.get(DETAIL) instanceof String path ? path : null;
    }

    /** Returns a short hash of cluster, link and topic that is the same on all nodes. */
    private String hopId(String brokerTopic) {
        String cluster = origin.get();
        if (!brokerTopic.equals(cachedTopic)
                || !cluster.equals(cachedOrigin)
                || cachedHopId.isEmpty()) {
            String qualifiedTopic = cluster + "/" + link + "/" + brokerTopic;
            var checksum = new CRC32C();
            checksum.update(qualifiedTopic.getBytes(UTF_8));
            cachedOrigin = cluster;
            cachedTopic = brokerTopic;
            cachedHopId =
                    Long.toHexString(
                            checksum.getValue() << 32 | (qualifiedTopic.hashCode() & 0xFFFFFFFFL));
            cachedHeaders = List.of(RecordHeader.of(HEADER, cachedHopId));
        }
        return cachedHopId;
    }
}
