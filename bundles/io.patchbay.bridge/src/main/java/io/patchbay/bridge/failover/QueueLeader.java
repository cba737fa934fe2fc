package io.patchbay.bridge.failover;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.bridge.failover.QueueReplicationMessage.Records;
import io.patchbay.bridge.queue.DurableOutbox;
import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.cluster.RendezvousHash;
import io.patchbay.support.journal.JournalReader;
import io.patchbay.support.journal.JournalRecord;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The leader side of queue replication. Sends the new records and acknowledged position of a local
 * queue to one follower, with one message in flight at a time. Confined to the {@link
 * QueueReplicator} loop unless noted otherwise.
 */
final class QueueLeader {
    private static final int BATCH_BYTES = 512 << 10;

    /** How long to wait at startup for the previous follower, which may be down too. */
    private static final Duration FOLLOWER_REPORT_TIMEOUT = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(QueueLeader.class);

    final String mapping;
    final DurableOutbox outbox;
    private final QueuePeers peers;

    /** Persists the name of the last follower across restarts. */
    private final Path followerFile;

    private final EventLoopExecutor loop;
    private final long reportDeadline;

    /** The node that may have taken over events while this node was down, or an empty string. */
    private volatile String awaitedFollower;

    private volatile @Nullable QueuePeer follower;
    private @Nullable JournalReader reader;

    /** The follower has all records before this position. */
    private volatile long replicatedPosition;

    /** The end position that the follower should report. Valid while {@code isInFlight} is set. */
    private long expectedPosition;

    private boolean isInFlight;

    /** The acknowledged position last sent to the follower, or -1 for a new follower. */
    private long sentAckPosition;

    /** The end of a record too large to replicate. Replication resumes after it is acknowledged. */
    private long oversizedRecordEnd;

    /** The end of the queue when the follower was selected. */
    private long catchUpPosition;

    /**
     * The highest position that a follower can have. A higher report means that this node has lost
     * data.
     */
    private long sentPosition;

    private final Queue<Waiter> waiters = new ConcurrentLinkedQueue<>();

    /** A future that completes when the queue is replicated up to a position. */
    private record Waiter(long position, CompletableFuture<Void> done) {}

    QueueLeader(
            String mapping,
            DurableOutbox outbox,
            Path followerFile,
            QueuePeers peers,
            EventLoopExecutor loop)
            throws IOException {
        this.mapping = mapping;
        this.outbox = outbox;
        this.followerFile = followerFile;
        this.peers = peers;
        this.loop = loop;
        this.reportDeadline = loop.nanoTime() + FOLLOWER_REPORT_TIMEOUT.toNanos();
        this.sentPosition = outbox.end();
        this.awaitedFollower = outbox.size() == 0 ? "" : lastFollower();
    }

    private String lastFollower() throws IOException {
        try {
            return Files.readString(followerFile);
        } catch (NoSuchFileException e) {
            return "";
        }
    }

    /**
     * Returns whether the previous follower has yet to report which events it took over.
     * Thread-safe.
     */
    boolean isAwaitingFollower() {
        return !awaitedFollower.isEmpty() && reportDeadline - loop.nanoTime() > 0;
    }

    /** Returns the follower's node name, or an empty string if there is none. Thread-safe. */
    String follower() {
        QueuePeer current = follower;
        return current == null ? "" : current.node().name();
    }

    /** Returns the number of unacknowledged bytes that exist only on this node. Thread-safe. */
    long unreplicatedBytes() {
        return outbox.end() - (follower == null ? outbox.acknowledgedPosition() : safePosition());
    }

    /** Returns the position before which all events are replicated or acknowledged. */
    private long safePosition() {
        return Math.max(replicatedPosition, outbox.acknowledgedPosition());
    }

    private QueueId queueId() {
        return new QueueId(peers.localNodeName(), mapping, outbox.journalId());
    }

    /**
     * Returns a stage that completes when all currently queued events are replicated or
     * acknowledged, or when no follower is available. Thread-safe.
     */
    CompletionStage<Void> whenReplicated() {
        var waiter = new Waiter(outbox.end(), new CompletableFuture<>());
        waiters.add(waiter);
        return waiter.done();
    }

    private void completeWaiters() {
        long safePosition = follower == null ? Long.MAX_VALUE : safePosition();
        while (!waiters.isEmpty() && waiters.element().position() <= safePosition) {
            waiters.remove().done().complete(null);
        }
    }

    /** Sends pending changes to the follower. */
    void push() throws IOException {
        sendNextBatch();
        completeWaiters();
    }

    private void sendNextBatch() throws IOException {
        QueuePeer current = follower;
        if (current == null || !current.follows(mapping)) {
            current = selectFollower();
            follower = current;
        }
        if (current == null || isInFlight || !current.isWritable()) {
            return;
        }
        long acknowledgedPosition = outbox.acknowledgedPosition();
        long from = Math.max(replicatedPosition, acknowledgedPosition);
        // The first message only queries the follower's existing position.
        boolean isInitialProbe = sentAckPosition < 0;
        List<JournalRecord> records =
                isInitialProbe ? List.of() : readBatch(from, current.maxMessageBytes());
        if (!records.isEmpty() || acknowledgedPosition != sentAckPosition) {
            current.send(new Records(queueId(), acknowledgedPosition, from, records));
            isInFlight = true;
            sentAckPosition = acknowledgedPosition;
            expectedPosition = records.isEmpty() ? from : records.getLast().end();
            sentPosition = Math.max(sentPosition, expectedPosition);
        }
    }

    /**
     * Selects a follower by rendezvous hashing. It remains the follower while it is available, even
     * if other nodes join.
     */
    private @Nullable QueuePeer selectFollower() throws IOException {
        List<Node> candidates =
                peers.all().stream()
                        .filter(peer -> peer.follows(mapping))
                        .map(QueuePeer::node)
                        .filter(this::isEligible)
                        .toList();
        QueuePeer chosen =
                RendezvousHash.of(candidates, mapping + " of " + peers.localNodeName())
                        .flatMap(node -> peers.find(node.name()))
                        .orElse(null);
        if (chosen != null) {
            Files.writeString(followerFile, chosen.node().name());
            isInFlight = false;
            sentAckPosition = -1;
            catchUpPosition = outbox.end();
            readFrom(0);
        }
        return chosen;
    }

    private boolean isEligible(Node node) {
        return !isAwaitingFollower() || node.name().equals(awaitedFollower);
    }

    private void readFrom(long position) throws IOException {
        closeReader();
        replicatedPosition = position;
        oversizedRecordEnd = 0;
        reader = outbox.reader(position);
    }

    private List<JournalRecord> readBatch(long from, int maxMessageBytes) throws IOException {
        var records = new ArrayList<JournalRecord>();
        JournalReader source = reader;
        if (source == null || from < oversizedRecordEnd) {
            return records;
        }
        source.seek(from);
        int targetBatchBytes = Math.min(BATCH_BYTES, maxMessageBytes / 2);
        int maxRecordBytes =
                maxMessageBytes - targetBatchBytes - QueueReplicationMessage.MESSAGE_OVERHEAD_BYTES;
        int size = 0;
        while (size < targetBatchBytes) {
            byte[] bytes = next(source);
            if (bytes == null) {
                break;
            }
            if (bytes.length > maxRecordBytes) {
                oversizedRecordEnd = source.position();
                break;
            }
            records.add(JournalRecord.endingAt(source.position(), bytes));
            size += bytes.length + QueueReplicationMessage.RECORD_OVERHEAD_BYTES;
        }
        return records;
    }

    private static byte @Nullable [] next(JournalReader source) throws IOException {
        try {
            return source.next();
        } catch (NoSuchFileException e) {
            return null; // the segment was acknowledged and deleted concurrently
        }
    }

    /**
     * Applies a peer's progress report, which also acknowledges events that the peer has taken
     * over.
     */
    void onProgress(QueuePeer peer, QueueReplicationMessage.Progress progress) throws IOException {
        if (progress.queue().journalId() != outbox.journalId()) {
            return;
        }
        if (progress.end() > sentPosition) {
            LOG.warn(
                    "Mapping {}: node {} holds replicated events that are missing from"
                            + " the local queue and will forward them",
                    mapping,
                    peer.node());
            outbox.regenerateJournalId();
            follower = null;
            return;
        }
        outbox.acknowledge(progress.acknowledgedPosition());
        if (peer != follower) {
            return;
        }
        awaitedFollower = "";
        isInFlight = false;
        if (progress.end() == expectedPosition) {
            replicatedPosition = expectedPosition;
        } else {
            readFrom(progress.end());
        }
        if (safePosition() >= catchUpPosition) {
            releaseStaleReplicas(peer);
        }
    }

    /**
     * Releases all replicas except the current follower's. Replicas of an older journal must be
     * taken over, because this node has lost those events.
     */
    private void releaseStaleReplicas(QueuePeer current) {
        for (QueuePeer peer : peers.all()) {
            for (QueueId replicaId : peer.replicasOf(mapping)) {
                boolean canDiscard = replicaId.journalId() == outbox.journalId();
                if (!canDiscard || peer != current) {
                    peer.release(replicaId, canDiscard);
                }
            }
        }
    }

    /**
     * Sends the final state to the follower and stops replication.
     *
     * @param acknowledgedPosition the final acknowledged position
     * @param isEmpty whether all events were acknowledged
     */
    void onQueueClosed(long acknowledgedPosition, boolean isEmpty) throws IOException {
        QueuePeer last = follower;
        if (last != null && isEmpty) {
            last.release(queueId(), true);
        } else if (last != null) {
            last.send(
                    new Records(queueId(), acknowledgedPosition, acknowledgedPosition, List.of()));
        }
        follower = null;
        completeWaiters();
        closeReader();
    }

    private void closeReader() throws IOException {
        if (reader != null) {
            reader.close();
        }
    }
}
