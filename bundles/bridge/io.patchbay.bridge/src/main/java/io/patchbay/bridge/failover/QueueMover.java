package io.patchbay.bridge.failover;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.bridge.failover.QueueReplicationMessage.Move;
import io.patchbay.bridge.failover.QueueReplicationMessage.Moved;
import io.patchbay.bridge.queue.DeadLetterQueue;
import io.patchbay.bridge.queue.DurableOutbox;
import io.patchbay.bridge.queue.QueueJournal;
import io.patchbay.journal.JournalRecord;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Moves a queue of a leaving node into the same queue of another node, one batch at a time. A batch
 * is deleted when it is durable there. Confined to the {@link QueueReplicator} loop.
 */
final class QueueMover {
    /** A queue that drains is left alone, because moving events reorders and may duplicate them. */
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(3);

    /** A queue that drains slowly is moved after this time. */
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(30);

    private final QueueLeader leader;
    private final QueueJournal files;
    private final QueuePeers peers;
    private final EventLoopExecutor loop;
    private List<String> targets = List.of();
    private int refusals;
    private @Nullable Long handoverNanos;
    private long lastStart = -1;
    private long progressNanos;
    private @Nullable QueuePeer awaitedPeer;
    private long awaitedEnd;
    private long movedEnd;
    private String error = "";

    QueueMover(QueueLeader leader, QueuePeers peers, EventLoopExecutor loop) {
        this.leader = leader;
        this.files = leader.queue.files();
        this.peers = peers;
        this.loop = loop;
    }

    /** Continues to move the queue, and describes what is left. */
    Optional<String> handOver(Set<String> remaining) throws IOException {
        // The follower comes first, because it frees as much of its replica as it takes.
        targets =
                remaining.stream()
                        .sorted(
                                Comparator.comparing(
                                                (String node) -> !node.equals(leader.follower()))
                                        .thenComparing(node -> node))
                        .toList();
        handoverNanos = Objects.requireNonNullElse(handoverNanos, loop.nanoTime());
        sendNextBatch();
        long start = files.journal().start();
        long bytes = files.journal().end() - start;
        if (bytes > 0) {
            return Optional.of(
                    leader.queueId()
                            + ": "
                            + bytes
                            + " bytes left"
                            + (error.isEmpty() ? "" : "; " + error));
        }
        return leader.isFollowerCurrent()
                ? Optional.empty()
                : Optional.of(leader.queueId() + ": updating its copy");
    }

    /** Lets the queue drain again at the next handover. */
    void reset() {
        handoverNanos = null;
    }

    private boolean mustMove(long start) {
        if (start != lastStart) {
            lastStart = start;
            progressNanos = loop.nanoTime();
        }
        return loop.nanoTime() - progressNanos >= STALL_TIMEOUT.toNanos()
                || (handoverNanos != null
                        && loop.nanoTime() - handoverNanos >= DRAIN_TIMEOUT.toNanos());
    }

    private void sendNextBatch() throws IOException {
        long start = files.journal().start();
        if (start < movedEnd) {
            leader.queue.acknowledge(movedEnd); // a failed deletion must not repeat the batch
            return;
        }
        if (!mustMove(start)
                || start == files.journal().end()
                || leader.isAwaitingFollower()
                || (awaitedPeer != null && peers.all().contains(awaitedPeer))) {
            return;
        }
        String target = targets.get(refusals % targets.size());
        QueuePeer peer = peers.find(target).orElse(null);
        if (peer == null) {
            onRefused(target, "its bridge does not run");
            return;
        }

        QueueJournal.Batch batch = files.read(start, files.journal().end(), peer.batchBytes());
        List<JournalRecord> records =
                switch (leader.queue) {
                    case DeadLetterQueue deadLetters -> deadLetters.retainExisting(batch.records());
                    case DurableOutbox outbox -> outbox.retainUnfinished(batch.records());
                    default -> batch.records();
                };
        if (files.isAwaitingRepair()) {
            error = "it is being repaired";
        } else if (!records.stream().allMatch(peer::canSend)) {
            error = "an event is too large for the link to another node";
        } else {
            awaitedPeer = peer;
            awaitedEnd = batch.end();
            peer.send(new Move(leader.queueId(), batch.end(), records));
        }
    }

    void onMoved(QueuePeer peer, Moved reply) throws IOException {
        if (peer != awaitedPeer || reply.end() != awaitedEnd) {
            return;
        }
        awaitedPeer = null;
        if (!reply.error().isEmpty()) {
            onRefused(peer.node().name(), reply.error());
        } else if (reply.queue().equals(leader.queueId())) {
            error = "";

            movedEnd = reply.end();
            files.markSkipped(files.journal().holes(), reply.end());
            leader.queue.acknowledge(reply.end());
            lastStart = files.journal().start();
            if (peers.isLeaving()) {
                sendNextBatch();
            }
        }
    }

    /** The next attempt tries another node. */
    private void onRefused(String node, String reason) {
        error = "node " + node + " cannot take them: " + reason;
        refusals++;
    }
}
