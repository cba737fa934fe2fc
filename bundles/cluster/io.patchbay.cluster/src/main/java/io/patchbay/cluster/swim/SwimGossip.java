package io.patchbay.cluster.swim;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.cluster.wire.UnknownDataCounters;
import io.patchbay.spi.cluster.Gossip;
import io.patchbay.spi.cluster.UnknownData;
import io.scalecube.cluster.Cluster;
import io.scalecube.cluster.gossip.GossipConfig;
import io.scalecube.cluster.transport.api.Message;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;

/**
 * Implements {@link Gossip} with ScaleCube's gossip protocol. Outlives the ScaleCube instance,
 * which is replaced when the configuration changes. Thread-safe.
 */
public final class SwimGossip implements Gossip {
    private static final Logger LOG = LoggerFactory.getLogger(SwimGossip.class);

    /** ScaleCube has no flow control, and resends every spreading message in each round. */
    static final int MAX_SPREADING_MESSAGES = 32;

    private static final int INTERVAL_MS = 200;
    private static final int FANOUT = 3;
    private static final String QUALIFIER_PREFIX = "patchbay/";
    private static final String METRIC = "patchbay_cluster_gossip_messages_total";
    private static final String METRIC_HELP =
            "Gossip messages, without membership updates: `sent`, `received`, or"
                    + " `rejected` as malformed or too many";

    private final List<Subscription> subscriptions = new CopyOnWriteArrayList<>();
    private final AtomicReference<@Nullable Attachment> attachment = new AtomicReference<>();
    private final LongAdder sent = new LongAdder();
    private final LongAdder received = new LongAdder();
    private final LongAdder rejected = new LongAdder();
    private final UnknownDataCounters skipped = new UnknownDataCounters();

    private record Subscription(String qualifier, Listener listener) {}

    /** The permits belong to one instance, because a stopped one never releases them. */
    private record Attachment(Cluster cluster, Semaphore permits) {}

    /**
     * Applies the gossip settings. Each member forwards a message to three members in each of about
     * log2(n) rounds. More rounds add traffic but hardly any reliability over TCP.
     */
    public static GossipConfig configure(GossipConfig config) {
        return config.gossipInterval(INTERVAL_MS).gossipFanout(FANOUT).gossipRepeatMult(1);
    }

    /**
     * Spreads messages through a started ScaleCube instance. Its member ID must never have been
     * used before, or receivers discard its messages as duplicates.
     */
    public void attach(Cluster cluster) {
        attachment.set(new Attachment(cluster, new Semaphore(MAX_SPREADING_MESSAGES)));
    }

    /** Stops using a ScaleCube instance, unless it has already been replaced. */
    public void detach(Cluster cluster) {
        attachment.updateAndGet(it -> it != null && it.cluster() == cluster ? null : it);
    }

    @Override
    public boolean spread(String topic, byte[] payload) {
        if (payload.length > MAX_PAYLOAD_BYTES) {
            throw new IllegalArgumentException(
                    "gossip payload of " + payload.length + " bytes exceeds " + MAX_PAYLOAD_BYTES);
        }
        Attachment current = attachment.get();
        if (current == null) {
            return false;
        }
        if (!current.permits().tryAcquire()) {
            rejected.increment();
            return false;
        }
        sent.increment();
        current.cluster()
                .spreadGossip(Message.withData(payload).qualifier(QUALIFIER_PREFIX + topic).build())
                .doFinally(signal -> current.permits().release())
                .subscribe(id -> {}, e -> LOG.debug("Failed to spread gossip on {}", topic, e));
        return true;
    }

    @Override
    public ListenerRegistration subscribe(String topic, Listener listener) {
        var subscription = new Subscription(QUALIFIER_PREFIX + topic, listener);
        subscriptions.add(subscription);
        return () -> subscriptions.remove(subscription);
    }

    /** Delivers a message from ScaleCube. Never throws, which would end ScaleCube's delivery. */
    public void onGossip(Message message) {
        Object data = message.data();
        if (!(data instanceof byte[] payload) || payload.length > MAX_PAYLOAD_BYTES) {
            rejected.increment();
            return;
        }
        received.increment();
        boolean isKnownTopic = false;
        for (Subscription subscription : subscriptions) {
            if (subscription.qualifier().equals(message.qualifier())) {
                isKnownTopic = true;
                try {
                    subscription.listener().onGossip(payload);
                } catch (RuntimeException | LinkageError e) {
                    LOG.error("A gossip listener for {} failed", subscription.qualifier(), e);
                }
            }
        }
        if (!isKnownTopic) {
            onSkipped(UnknownData.MESSAGE);
        }
    }

    @Override
    public void onSkipped(UnknownData data) {
        skipped.increment("gossip", data);
    }

    public void collect(Sink sink) {
        skipped.collect(sink);
        sink.counter(METRIC, METRIC_HELP, sent.sum(), "operation", "sent");
        sink.counter(METRIC, METRIC_HELP, received.sum(), "operation", "received");
        sink.counter(METRIC, METRIC_HELP, rejected.sum(), "operation", "rejected");
    }
}
