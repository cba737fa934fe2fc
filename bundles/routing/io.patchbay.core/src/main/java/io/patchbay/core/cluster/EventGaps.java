package io.patchbay.core.cluster;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.broker.MissedEvents;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.runtime.HandOffMemory;
import io.patchbay.core.session.RequestTrace;
import io.patchbay.spi.traffic.TraceStep;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Tells subscribers with a meta event that they may have missed events between this node and one
 * peer. Confined to the control channel's event loop unless noted otherwise.
 */
final class EventGaps {
    static final Uri TOPIC = MissedEvents.GAP_TOPIC;

    private static final Logger LOG = LoggerFactory.getLogger(EventGaps.class);

    /** Combines the drops of an overloaded channel into one gap event. */
    private static final Duration REPORT_DELAY = Duration.ofSeconds(1);

    private final PeerChannel channel;
    private final AtomicBoolean isReportScheduled = new AtomicBoolean();
    private EventLoopExecutor.@Nullable Timer timer;
    private boolean isFirstReport = true;

    /** The number of the peer's events that this channel has refused since the last report. */
    private final Map<Realm, Long> refusedEvents = new HashMap<>();

    EventGaps(PeerChannel channel) {
        this.channel = channel;
    }

    /** Reports to the peer shortly, because an event for it was dropped. Thread-safe. */
    void scheduleReport() {
        if (!isReportScheduled.getAndSet(true)) {
            channel.loop().execute(this::startTimer);
        }
    }

    private void startTimer() {
        Runnable report =
                () -> {
                    isReportScheduled.set(false);
                    reportToPeer();
                };
        if (!channel.peerNode.isClosed()) {
            timer = channel.loop().schedule(report, REPORT_DELAY);
        }
    }

    /**
     * Tells the peer's subscribers what they have missed. This waits until events reach them again,
     * so that the state that they then reload stays current.
     */
    void reportToPeer() {
        PeerNode peer = channel.peerNode;
        if (!peer.isReachable() || !channel.advertiser.isSynced()) {
            return;
        }
        long total = 0;
        for (Realm realm : channel.protocol.realms.all()) {
            Long missed = realm.broker().missedEvents().take(peer.node().name());
            // A node that has started during a partition has no record of the peer.
            boolean publishedAlone = isFirstReport && hasPublished(realm);
            if (missed != null || publishedAlone) {
                long count = missed == null ? 0 : missed;
                total += count;
                channel.writer.send(
                        realm.clusterName(), 0, MissedEvents.gapEvent(peer.localNodeName(), count));
            }
        }
        if (isFirstReport && total > 0) {
            LOG.warn(
                    "Routing to node {} was interrupted; its subscribers missed up to {} events;"
                            + " publishing {}",
                    peer.node(),
                    total,
                    TOPIC);
        }
        if (isFirstReport && channel.protocol.peerNodes.takeUnreportedLoss(peer.node())) {
            reportLocally();
        }
        isFirstReport = false;
    }

    /** Each route has caused meta events, on which relays depend. */
    private static boolean hasPublished(Realm realm) {
        return realm.policy().counters().publications.sum() > 0
                || realm.routeDigest().snapshot().count() > 0;
    }

    /**
     * Counts an event of the peer for which the realm has no memory, and tells the local
     * subscribers shortly. Runs on the event loop of the channel that received it.
     */
    void onEventRefused(Realm realm, Message.Publish event) {
        channel.counters().eventsDropped.increment();
        realm.policy().monitor().onDropped(1);
        RequestTrace.ofForwarded(realm.policy(), event)
                .step(TraceStep.Kind.DROPPED, HandOffMemory.EXHAUSTED);
        if (refusedEvents.isEmpty()) {
            channel.loop().schedule(this::reportRefusedEvents, REPORT_DELAY);
        }
        refusedEvents.merge(realm, 1L, Long::sum);
    }

    private void reportRefusedEvents() {
        refusedEvents.forEach(this::reportLocally);
        refusedEvents.clear();
    }

    /** Tells the local subscribers that they may have missed an unknown number of peer events. */
    void reportLocally() {
        channel.protocol.realms.all().forEach(realm -> reportLocally(realm, 0));
    }

    private void reportLocally(Realm realm, long discarded) {
        String node = channel.peerNode.node().name();
        channel.remoteSenders.publishGap(realm, MissedEvents.gapEvent(node, discarded));
    }

    /** Reports the loss at once, because a peer that has crashed never will. */
    void onChannelClosed() {
        if (timer != null) {
            timer.cancel();
        }
        if (channel.peerNode.wasReady()) {
            reportLocally();
        }
    }
}
