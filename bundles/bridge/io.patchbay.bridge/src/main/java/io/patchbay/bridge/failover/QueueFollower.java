package io.patchbay.bridge.failover;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.bridge.failover.QueueReplicationMessage.BacklogQuery;
import io.patchbay.bridge.failover.QueueReplicationMessage.Repair;
import io.patchbay.bridge.queue.OutboxReplica;
import io.patchbay.bridge.queue.QueueJournal;
import io.patchbay.journal.JournalRecord;
import io.patchbay.support.disk.Disk;
import io.patchbay.support.disk.Disk.Purpose;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The follower side of queue replication. Stores replicas of other nodes' queues and transfers
 * their events to the local queues when those nodes fail. Confined to the {@link QueueReplicator}
 * loop.
 *
 * @param failoverTargets looks up a local queue by name
 * @param failoverTimeout how long a node must be unreachable before its queue is taken over
 */
record QueueFollower(
        QueueReplicaStore replicas,
        QueuePeers peers,
        Function<String, Optional<Importer>> failoverTargets,
        Duration failoverTimeout,
        EventLoopExecutor loop) {
    private static final Logger LOG = LoggerFactory.getLogger(QueueFollower.class);

    private static final int TRANSFER_BATCH_BYTES = 1 << 20;

    /** Adds the records of a replica to a local queue. */
    @FunctionalInterface
    interface Importer {
        /** The stage completes with the number of entries when they are durable. */
        CompletionStage<Integer> takeOver(
                OutboxReplica source, List<JournalRecord> records, boolean isUrgent)
                throws IOException;
    }

    /**
     * Returns the size of the replicas that may be the only copy, and prepares their failover.
     *
     * @param required the names of the queues whose replicas count even if no local queue is open
     *     to take them over
     */
    long onBacklogQuery(BacklogQuery query, Set<String> required) {
        long bytes = 0;
        for (QueueReplica replica : replicas.all()) {
            String leader = replica.queue.node();
            boolean isPresent = query.nodes().contains(leader);
            replica.isLeaderReplaced |= query.isNew() && !isPresent;
            if (!isFollowing(replica, query.nodes())
                    && (isPresent || canFailOver(replica))
                    && (required.contains(replica.queue.name())
                            || failoverTargets.apply(replica.queue.name()).isPresent())) {
                bytes += replica.bytes();
            }
        }
        return bytes;
    }

    /** Returns whether one of the nodes is known to have the original of a replica. */
    boolean isFollowing(QueueReplica replica, Set<String> nodes) {
        return nodes.contains(replica.queue.node())
                && !replica.isOrphan
                && fetcherOf(replica) != null;
    }

    /** Dead letters are not urgent, so they stay with a node that only restarts. */
    private static boolean canFailOver(QueueReplica replica) {
        return !replica.queue.isDeadLetters() || replica.isOrphan || replica.isLeaderReplaced;
    }

    private @Nullable HoleFetcher fetcherOf(QueueReplica replica) {
        HoleFetcher fetcher = replica.fetcher;
        return fetcher != null && peers.all().contains(fetcher.peer) ? fetcher : null;
    }

    void onRepair(QueuePeer peer, Repair repair) throws IOException {
        QueueReplica replica = replicas.find(repair.queue()).orElse(null);
        // A transfer in progress will acknowledge the holes that it has passed.
        if (replica != null
                && replica.fetcher != null
                && !replica.isTransferring
                && replica.fetcher.onRepair(replica.outbox, repair, loop.nanoTime())) {
            reportProgress(replica, peer);
        }
    }

    /** Reports the state of all replicas of a node's queues to that node. */
    void reportReplicas(QueuePeer peer) {
        for (QueueReplica replica : replicas.all()) {
            if (replica.queue.node().equals(peer.node().name())) {
                reportProgress(replica, peer);
            }
        }
    }

    /**
     * Reports a replica's progress. During a transfer, the report is deferred until the batch
     * completes.
     */
    private static void reportProgress(QueueReplica replica, QueuePeer peer) {
        if (!replica.isTransferring) {
            peer.send(replica.progress());
        }
    }

    /** Applies new records and the acknowledged position from the leader. */
    void applyRecords(QueuePeer peer, QueueReplicationMessage.Records update, Purpose purpose)
            throws IOException {
        QueueReplica replica = replicas.open(update.queue(), loop.nanoTime());
        OutboxReplica content = replica.outbox;
        if (fetcherOf(replica) == null) {
            replica.fetcher = new HoleFetcher(peer, replica.queue);
        }
        replicas.acknowledge(
                replica.queue, content, update.acknowledgedPosition(), update.missing());
        if (update.startPosition() <= content.end()) {
            Disk.Lease space = content.reserve(update.records(), purpose);
            try (space) {
                for (var record : update.records()) {
                    content.add(record);
                }
                content.commit();
            }
        }
        replica.sequence = update.sequence();
        replica.isLeaderDamaged =
                update.missing().stream()
                        .anyMatch(range -> range.end() > content.acknowledgedPosition());
        reportProgress(replica, peer);
    }

    /**
     * Handles the leader's request to delete a replica. Takes over its events first if the leader
     * no longer has them.
     */
    void release(QueueReplicationMessage.Release release) throws IOException {
        QueueReplica replica = replicas.find(release.queue()).orElse(null);
        if (replica != null && release.canDiscard()) {
            replicas.discard(replica, release.missing());
        } else if (replica != null) {
            replica.isOrphan = true;
            transfer(replica);
        }
    }

    /**
     * Compares two replicas of a third node's queue. If that node is unreachable, the follower with
     * the shorter replica deletes it. The lower node name wins a tie.
     */
    void onPeerProgress(QueuePeer other, QueueReplicationMessage.Progress progress)
            throws IOException {
        QueueReplica local = replicas.find(progress.queue()).orElse(null);
        if (local == null || local.isTransferring) {
            return;
        }
        replicas.acknowledge(
                local.queue,
                local.outbox,
                Math.min(progress.acknowledgedPosition(), local.outbox.end()),
                progress.missing());
        long bytesAhead = local.outbox.end() - progress.end();
        boolean winsTie = peers.localNodeName().compareTo(other.node().name()) < 0;
        if (bytesAhead > 0 || (bytesAhead == 0 && winsTie)) {
            other.send(local.progress());
        } else if (!peers.isReachable(local.queue.node())) {
            replicas.discard(local, progress.missing());
        }
    }

    /**
     * Fails over the replicas whose leader has been unreachable for too long: broadcasts each
     * replica's position, and starts the transfer at the next check.
     */
    void checkFailover() {
        Set<String> removed = peers.removedNames();
        for (QueueReplica replica : replicas.all()) {
            replica.isOrphan |= removed.contains(replica.queue.node());
            checkFailover(replica);
        }
    }

    private void checkFailover(QueueReplica replica) {
        HoleFetcher fetcher = fetcherOf(replica);
        if (fetcher != null) {
            fetcher.poll(replica.outbox.files().journal(), loop.nanoTime());
        }
        if (peers.isReachable(replica.queue.node()) || !peers.canDetectFailures()) {
            replica.leaderLastSeenNanos = loop.nanoTime();
            replica.isAnnounced = false;
            replica.isLeaderReplaced = false;
            replica.transferredEvents = 0;
        }
        if (replica.isOrphan || (replica.isAnnounced && !replica.isEmpty())) {
            transfer(replica);
        } else if (isFailoverDue(replica) && !replica.isEmpty()) {
            replica.isAnnounced = true;
            peers.broadcast(replica.progress());
        }
    }

    private boolean isFailoverDue(QueueReplica replica) {
        long unseenNanos = loop.nanoTime() - replica.leaderLastSeenNanos;
        boolean isTimedOut = unseenNanos > failoverTimeout.toNanos();
        return replica.isOrphan
                || (isTimedOut && canFailOver(replica) && !peers.isReachable(replica.queue.node()));
    }

    /** Transfers the next batch of unacknowledged events to the local queue if failover is due. */
    private void transfer(QueueReplica replica) {
        Importer failoverTarget = failoverTargets.apply(replica.queue.name()).orElse(null);
        if (failoverTarget == null || replica.isTransferring || !isFailoverDue(replica)) {
            return;
        }
        try {
            OutboxReplica source = replica.outbox;
            QueueJournal.Batch batch =
                    source.files()
                            .read(
                                    source.acknowledgedPosition(),
                                    source.end(),
                                    TRANSFER_BATCH_BYTES);
            source.files().markSkipped(source.files().journal().holes(), batch.end());
            if (batch.records().isEmpty()) {
                acknowledge(replica, batch);
            } else {
                CompletionStage<Integer> stored =
                        failoverTarget.takeOver(
                                source,
                                batch.records(),
                                replica.isOrphan || replica.isLeaderReplaced);
                replica.isTransferring = true;
                stored.whenCompleteAsync(
                        (count, e) -> {
                            replica.transferredEvents += e == null ? count : 0;
                            onBatchTransferred(replica, batch, e);
                        },
                        loop);
            }
        } catch (IOException e) {
            deferTransfer(replica, e);
        }
    }

    private void onBatchTransferred(
            QueueReplica replica, QueueJournal.Batch batch, @Nullable Throwable failure) {
        replica.isTransferring = false;
        if (!replicas.all().contains(replica)) {
            return; // the replica was deleted during the transfer
        }
        try {
            if (failure == null) {

                acknowledge(replica, batch);
            } else {
                deferTransfer(replica, failure);
            }
        } catch (IOException e) {
            deferTransfer(replica, e);
        }
        peers.find(replica.queue.node()).ifPresent(leader -> reportProgress(replica, leader));
    }

    /** Logs the first failure of a transfer. The next periodic check retries it. */
    private static void deferTransfer(QueueReplica replica, Throwable cause) {
        if (!replica.hasTransferFailed) {
            LOG.warn("Failed to take over {}: {}; retrying", replica.queue, cause.toString());
        }
        replica.hasTransferFailed = true;
    }

    private void acknowledge(QueueReplica replica, QueueJournal.Batch batch) throws IOException {

        replica.hasTransferFailed = false;
        replica.outbox.acknowledge(batch.end());
        if (replica.isEmpty()) {
            finishFailover(replica);
        } else {
            transfer(replica);
        }
    }

    private void finishFailover(QueueReplica replica) throws IOException {
        if (replica.transferredEvents > 0) {
            LOG.info(
                    "Mapping {}: took over {} {} from node {}",
                    replica.queue.mapping(),
                    replica.transferredEvents,
                    replica.queue.isDeadLetters() ? "dead letters" : "queued events",
                    replica.queue.node());
            replica.transferredEvents = 0;
        }
        if (replica.isOrphan) {
            replicas.delete(replica);
        } else {
            peers.broadcast(replica.progress());
        }
    }
}
