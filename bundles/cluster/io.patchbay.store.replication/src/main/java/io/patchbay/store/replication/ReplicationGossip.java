package io.patchbay.store.replication;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.spi.cluster.Gossip;
import io.patchbay.store.replication.replica.ReplicationCodec;
import io.patchbay.store.replication.replica.ReplicationMessage;
import io.patchbay.store.replication.replica.ReplicationMessage.Announcement;
import io.patchbay.support.memory.MemoryPolicy;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * Exchanges announcements through the cluster's gossip. Gossip cannot be paused, so announcements
 * are dropped while too many are unprocessed; a later one or anti-entropy causes a pull.
 * Thread-safe.
 */
final class ReplicationGossip {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicationGossip.class);
    private static final String TOPIC = "replica";
    private static final long MESSAGE_OVERHEAD_BYTES = 512;

    private final AtomicReference<Gossip> gossip = new AtomicReference<>(Gossip.STANDALONE);
    private final AtomicLong inboundBytes = new AtomicLong();

    /** Uses the given gossip until the registration is closed. */
    ListenerRegistration bind(Gossip added, Supplier<Optional<Replicator>> replicator) {
        gossip.set(added);
        ListenerRegistration subscription =
                added.subscribe(
                        TOPIC,
                        payload ->
                                replicator
                                        .get()
                                        .ifPresent(running -> receive(added, payload, running)));
        return () -> {
            subscription.close();
            gossip.compareAndSet(added, Gossip.STANDALONE);
        };
    }

    /** Returns whether the announcement was accepted. */
    boolean spread(Announcement announcement) {
        return Objects.requireNonNull(gossip.get())
                .spread(TOPIC, ReplicationCodec.encode(announcement));
    }

    private void receive(Gossip source, byte[] payload, Replicator replicator) {
        Announcement announcement;
        try {
            announcement =
                    ReplicationCodec.decode(payload, 0, payload.length, source::onSkipped)
                            .map(ReplicationGossip::requireAnnouncement)
                            .orElse(null);
            if (announcement == null) {
                return;
            }
            replicator.validate(announcement);
        } catch (IllegalArgumentException e) {
            replicator.counters().malformed.increment();
            LOG.warn("Invalid replication gossip: {}; ignoring it", e.getMessage());
            return;
        }
        long bytes = payload.length + MESSAGE_OVERHEAD_BYTES;
        if (inboundBytes.addAndGet(bytes) > MemoryPolicy.REPLICATION_GOSSIP.bytes()) {
            inboundBytes.addAndGet(-bytes);
            replicator.counters().dropped.increment();
            return;
        }
        replicator.submitMessage(
                replica -> replica.protocol().onAnnouncement(announcement),
                () -> inboundBytes.addAndGet(-bytes));
    }

    private static Announcement requireAnnouncement(ReplicationMessage message) {
        if (message instanceof Announcement announcement) {
            return announcement;
        }
        throw new IllegalArgumentException("the message is not an announcement");
    }
}
