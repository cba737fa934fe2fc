package io.patchbay.core.cluster;

import io.patchbay.core.realm.Realm;
import io.patchbay.spi.cluster.Node;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Ids;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Remembers the nodes whose channels have closed, and tells their subscribers with a meta event
 * that they may have missed events once the same process is connected again. Thread-safe.
 */
final class EventGaps {
    static final Uri TOPIC = Uri.of("bondy.cluster.gap");

    private static final Logger LOG = LoggerFactory.getLogger(EventGaps.class);

    /** Bounds the entries of processes that never return. */
    private static final int MAX_NODES = 1_000;

    /** The number of discarded events by node and realm. */
    private final LinkedHashMap<Node, Map<String, Long>> gaps = new LinkedHashMap<>();

    /** Records that events no longer reach the node. */
    synchronized void open(Node node) {
        gaps.putIfAbsent(node, new HashMap<>());
        if (gaps.size() > MAX_NODES) {
            gaps.pollFirstEntry();
        }
    }

    synchronized void onEventDiscarded(Node node, String realm) {
        gaps.computeIfAbsent(node, absent -> new HashMap<>()).merge(realm, 1L, Long::sum);
    }

    /** Reports the gap, if any, of a peer that receives events again. Runs on the event loop. */
    void report(PeerChannel control) {
        PeerNode peer = control.peerNode;
        Map<String, Long> discarded;
        synchronized (this) {
            discarded = peer.isReachable() ? gaps.remove(peer.node()) : null;
        }
        if (discarded == null) {
            return;
        }
        LOG.warn(
                "Routing to node {} was interrupted; its subscribers missed up to {} buffered events"
                        + " and those published while the channels were closed; publishing {}",
                peer.node(),
                discarded.values().stream().mapToLong(Long::longValue).sum(),
                TOPIC);
        for (Realm realm : control.protocol.realms.all()) {
            long count = discarded.getOrDefault(realm.clusterName().toString(), 0L);
            Map<String, Object> details = Map.of("node", peer.localNodeName(), "discarded", count);
            var event =
                    new Message.Publish(
                            Ids.random(), Dict.EMPTY, TOPIC, Payload.of(List.of(), details));
            control.writer.send(realm.clusterName(), 0, event);
        }
    }
}
