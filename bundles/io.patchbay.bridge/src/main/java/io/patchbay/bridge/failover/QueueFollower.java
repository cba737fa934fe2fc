package io.patchbay.bridge.failover;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.bridge.queue.OutboxReplica;
import io.patchbay.bridge.queue.QueuedEventCodec;
import io.patchbay.support.journal.Disk;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The follower side of queue replication. Stores replicas of other nodes' queues and transfers
 * their events to the local queues when those nodes fail. Confined to the {@link QueueReplicator}
 * loop.
 *
 * @param failoverTargets looks up a local mapping by name
 * @param failoverTimeout how long a node must be unreachable before its queue is taken over
 */
record QueueFollower(
        QueueReplicaStore replicas,
        QueuePeers peers,
        Function<String, Optional<FailoverTarget>> failoverTargets,
        QueuedEventCodec codec,
        Duration failoverTimeout,
        EventLoopExecutor loop) {
    private static final Logger LOG = LoggerFactory.getLogger(QueueFollower.class);

    private static final int TRANSFER_BATCH_BYTES = 1 << 20;

    /** Reports to a newly connected node how much of its queues was taken over. */
    void onPeerConnected(QueuePeer peer) {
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
    void applyRecords(QueuePeer peer, QueueReplicationMessage.Records update) throws IOException {
        QueueReplica replica = replicas.open(update.queue(), loop.nanoTime());
        OutboxReplica content = replica.outbox;
        content.acknowledge(update.acknowledgedPosition());
        if (update.startPosition() <= content.end()) {
            Disk.Lease space = content.reserve(update.records());
            try (space) {
                for (var record : update.records()) {
                    content.add(record);
                }
                content.commit();
            }
        }
        reportProgress(replica, peer);
    }

    /**
     * Handles the leader's request to delete a replica. Takes over its events first if the leader
     * no longer has them.
     */
    void release(QueueReplicationMessage.Release release) throws IOException {
        QueueReplica replica = replicas.find(release.queue()).orElse(null);
        if (replica != null && release.canDiscard()) {
            replicas.delete(replica);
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
        local.outbox.acknowledge(progress.acknowledgedPosition());
        long bytesAhead = local.outbox.end() - progress.end();
        boolean winsTie = peers.localNodeName().compareTo(other.node().name()) < 0;
        if (bytesAhead > 0 || (bytesAhead == 0 && winsTie)) {
            other.send(local.progress());
        } else if (!peers.isReachable(local.queue.node())) {
            replicas.delete(local);
        }
    }

    /** Takes over the queues of a node that was permanently removed from the cluster. */
    void onNodeRemoved(String node) {
        for (QueueReplica replica : replicas.all()) {
            if (replica.queue.node().equals(node)) {
                replica.isOrphan = true;
                transfer(replica);
            }
        }
    }

    /**
     * Fails over the replicas whose leader has been unreachable for too long: broadcasts each
     * replica's position, and starts the transfer at the next check.
     */
    void checkFailover() {
        replicas.all().forEach(this::checkFailover);
    }

    private void checkFailover(QueueReplica replica) {
        if (peers.isReachable(replica.queue.node()) || !peers.canDetectFailures()) {
            replica.leaderLastSeenNanos = loop.nanoTime();
            replica.isAnnounced = false;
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
        return replica.isOrphan || (isTimedOut && !peers.isReachable(replica.queue.node()));
    }

    /** Transfers the next batch of unacknowledged events to the local queue if failover is due. */
    private void transfer(QueueReplica replica) {
        FailoverTarget failoverTarget = failoverTargets.apply(replica.queue.mapping()).orElse(null);
        if (failoverTarget == null || replica.isTransferring || !isFailoverDue(replica)) {
            return;
        }
        try {
            OutboxReplica.EventBatch batch = replica.outbox.readOldest(codec, TRANSFER_BATCH_BYTES);
            if (batch.events().isEmpty()) {
                acknowledge(replica, batch);
            } else {
                replica.isTransferring = true;
                CompletionStage<Void> stored = failoverTarget.takeOver(batch.events());
                stored.whenCompleteAsync((done, e) -> onBatchTransferred(replica, batch, e), loop);
            }
        } catch (IOException e) {
            deferTransfer(replica, e);
        }
    }

    private void onBatchTransferred(
            QueueReplica replica, OutboxReplica.EventBatch batch, @Nullable Throwable failure) {
        replica.isTransferring = false;
        if (replicas.find(replica.queue).isEmpty()) {
            return; // the replica was deleted during the transfer
        }
        try {
            if (failure == null) {
                replica.transferredEvents += batch.events().size();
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

    private void acknowledge(QueueReplica replica, OutboxReplica.EventBatch batch)
            throws IOException {
        if (batch.corruptBytes() > 0) {
            LOG.error(
                    "Mapping {}: skipped {} corrupt bytes in the replica of the queue of node {}; their events are lost",
                    replica.queue.mapping(),
                    batch.corruptBytes(),
                    replica.queue.node());
            failoverTargets
                    .apply(replica.queue.mapping())
                    .ifPresent(target -> target.onCorruption(batch.corruptBytes()));
        }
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
                    "Mapping {}: took over {} queued events from node {}",
                    replica.queue.mapping(),
                    replica.transferredEvents,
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
