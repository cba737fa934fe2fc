package io.patchbay.core.broker;

import io.patchbay.core.registry.MatchCandidates;
import io.patchbay.core.remote.RouteSummary;
import io.patchbay.core.runtime.CopyOnWriteArrays;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Ids;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts the events of one realm that other nodes have missed. The subscriptions of a disconnected
 * node are kept here, apart from the routes, so that the count covers the whole outage. Nodes are
 * identified by name, because a node that has restarted may have new subscribers by the time that
 * it connects. Thread-safe.
 */
public final class MissedEvents {
    /** The topic of the meta event that tells subscribers that they may have missed events. */
    public static final Uri GAP_TOPIC = Uri.of("bondy.cluster.gap");

    /** Bounds the counts of nodes that never return. */
    private static final int MAX_NODES = 1_000;

    /** After this time a node is presumed to be gone, and its subscribers with it. */
    private static final Duration MAX_OUTAGE = Duration.ofHours(1);

    private final Map<String, Long> counts = new ConcurrentHashMap<>();
    private volatile Outage[] outages = {};
    private boolean closed;

    private record Outage(String node, RouteSummary subscriptions, long deadline) {}

    MissedEvents() {}

    /**
     * Returns a gap event.
     *
     * @param node the node that lost the events or whose events may be missing
     * @param discarded their number, or 0 if it is unknown
     */
    public static Message.Publish gapEvent(String node, long discarded) {
        Map<String, Object> details = Map.of("node", node, "discarded", discarded);
        return new Message.Publish(
                Ids.random(), Dict.EMPTY, GAP_TOPIC, Payload.of(List.of(), details));
    }

    /** Records that the node has missed events, or may have if the number is 0. */
    public void add(String node, long events) {
        if (counts.size() < MAX_NODES || counts.containsKey(node)) {
            counts.merge(node, events, Long::sum);
        }
    }

    /** Returns the node's count, or {@code null} if it has missed nothing, and starts anew. */
    public synchronized @Nullable Long take(String node) {
        Outage outage = outageOf(node);
        if (outage != null) {
            end(outage);
        }
        return counts.remove(node);
    }

    /**
     * Takes over the subscriptions of a disconnected node and their memory. They are discarded if
     * the node has returned, or if an earlier connection has left its subscriptions: the later one
     * then ended before it had received them all.
     *
     * @param now the event-loop time in nanoseconds
     */
    public synchronized void remember(String node, RouteSummary subscriptions, long now) {
        boolean isNewOutage = !closed && counts.containsKey(node) && outageOf(node) == null;
        if (isNewOutage && subscriptions.size() > 0) {
            var outage = new Outage(node, subscriptions, now + MAX_OUTAGE.toNanos());
            outages = CopyOnWriteArrays.with(outages, outage);
        } else {
            subscriptions.releaseMemory();
        }
    }

    boolean hasOutages() {
        return outages.length > 0;
    }

    /** Counts a publication for each disconnected node that had a matching subscription. */
    void onPublished(RouterSession publisher, Publication publication) {
        for (Outage outage : outages) {
            if (publisher.loop().nanoTime() - outage.deadline >= 0) {
                end(outage);
            } else if (outage.subscriptions.mayMatch(new MatchCandidates(publication.topic))
                    && !publication.isForwardedTo(outage.node)) {
                publisher.counters().nodeEventsDropped.increment();
                add(outage.node, 1);
            }
        }
    }

    synchronized void releaseMemory() {
        closed = true;
        for (Outage outage : outages) {
            end(outage);
        }
    }

    private @Nullable Outage outageOf(String node) {
        for (Outage outage : outages) {
            if (outage.node.equals(node)) {
                return outage;
            }
        }
        return null;
    }

    private synchronized void end(Outage outage) {
        outages = CopyOnWriteArrays.without(outages, outage);
        outage.subscriptions.releaseMemory();
    }
}
