package io.patchbay.bridge.failover;

import io.patchbay.bridge.queue.OutboxReplica;

import org.jspecify.annotations.Nullable;

/** A replica of another node's queue and its failover state. */
final class QueueReplica {
    final QueueId queue;
    volatile OutboxReplica outbox;

    long leaderLastSeenNanos;

    /** Fetches over the channel on which the leader has last sent records, if any. */
    @Nullable HoleFetcher fetcher;

    /** The sequence number of the last records applied. */
    long sequence;

    /**
     * Whether a new node has started while the leader was unreachable, and may have replaced it.
     */
    boolean isLeaderReplaced;

    /** Whether the leader has lost the queue or was removed, so the events must be taken over. */
    boolean isOrphan;

    /** Whether the leader lacks events that this replica may have. */
    boolean isLeaderDamaged;

    /** Whether the upcoming failover was announced to the other nodes. */
    boolean isAnnounced;

    /** Whether a batch is being written to the local queue. */
    boolean isTransferring;

    /** Whether the last transfer to the local queue failed. */
    boolean hasTransferFailed;

    /** The number of events taken over since the leader was last reachable. */
    long transferredEvents;

    QueueReplica(QueueId queue, OutboxReplica outbox, long now) {
        this.queue = queue;
        this.outbox = outbox;
        this.leaderLastSeenNanos = now;
        this.isOrphan = queue.isRescued();
    }

    long bytes() {
        return outbox.end() - outbox.acknowledgedPosition();
    }

    boolean isEmpty() {
        return outbox.acknowledgedPosition() >= outbox.end();
    }

    QueueReplicationMessage.Progress progress() {
        return new QueueReplicationMessage.Progress(
                queue,
                outbox.acknowledgedPosition(),
                outbox.end(),
                outbox.files().missing(),
                outbox.files().holeBytes(),
                sequence);
    }
}
