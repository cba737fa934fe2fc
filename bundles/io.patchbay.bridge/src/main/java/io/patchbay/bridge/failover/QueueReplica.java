package io.patchbay.bridge.failover;

import io.patchbay.bridge.queue.OutboxReplica;

/** A replica of another node's queue and its failover state. */
final class QueueReplica {
    final QueueId queue;
    volatile OutboxReplica outbox;

    long leaderLastSeenNanos;

    /** Whether the leader has lost the queue or was removed, so the events must be taken over. */
    boolean isOrphan;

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
    }

    boolean isEmpty() {
        return outbox.acknowledgedPosition() >= outbox.end();
    }

    QueueReplicationMessage.Progress progress() {
        return new QueueReplicationMessage.Progress(
                queue, outbox.acknowledgedPosition(), outbox.end());
    }
}
