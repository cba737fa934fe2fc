package io.patchbay.bridge.failover;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.bridge.failover.QueueReplicationMessage.Records;
import io.patchbay.bridge.failover.QueueReplicationMessage.Repair;
import io.patchbay.bridge.queue.QueueJournal;
import io.patchbay.bridge.queue.ReplicatedQueue;
import io.patchbay.journal.Journal;
import io.patchbay.journal.JournalRecord;
import io.patchbay.journal.RangeSet;
import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.cluster.RendezvousHash;
import io.patchbay.support.disk.Range;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The leader side of queue replication. Sends the new records and acknowledged position of a local
 * queue to one follower, with one message in flight at a time. Confined to the {@link
 * QueueReplicator} loop unless noted otherwise.
 */
final class QueueLeader {
    /** How long to wait for the previous follower or a repair, because the peer may be down. */
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(10);

    /** How long the start of this node's cluster service may extend the wait for a repair. */
    private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(30);

    /** The time after which a reply is late, if publishers wait for it. */
    private static final Duration SLOW_REPLY = Duration.ofMillis(200);

    /** The total duration of consecutive late replies at which another follower is tried. */
    private static final Duration SLOW_TIMEOUT = Duration.ofSeconds(1);

    /** The time without a reply after which a follower counts as unavailable. */
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(5);

    /** How long a slow node is avoided. Each change of the follower copies the backlog. */
    private static final Duration SLOW_NODE_PAUSE = Duration.ofSeconds(60);

    private static final Duration WAITER_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration COMPARE_INTERVAL = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(QueueLeader.class);

    final String name;
    final ReplicatedQueue queue;
    private final QueueJournal files;
    private final QueuePeers peers;
    private final QueueReplicaStore replicas;
    private final EventLoopExecutor loop;
    private final Supplier<@Nullable QueueLeader> deadLetters;
    private final long startNanos;
    private final long initialEnd;

    /** The connected peers that have reported a replica of the current journal. */
    private final Map<QueuePeer, HoleFetcher> holders = new HashMap<>();

    /**
     * The highest position sent to each node. A higher report means that this node has lost data.
     */
    private final Map<String, Long> sentPositions = new HashMap<>();

    /** When each node was found to be slow. */
    private final Map<String, Long> slowNodes = new HashMap<>();

    private final Queue<Waiter> waiters = new ConcurrentLinkedQueue<>();

    /** The node that may have taken over events while this node was down, or an empty string. */
    private volatile String awaitedFollower;

    private volatile @Nullable QueuePeer follower;
    private @Nullable QueueLeader lastDeadLetterLeader;
    private boolean isClosed;
    private long journalId;

    /** The end of the follower's replica. */
    private volatile long replicatedPosition;

    private volatile long followerHoleBytes;
    private boolean isInFlight;

    /** Starts at random, so that a report from before a restart is not taken for a reply. */
    private long sequence = ThreadLocalRandom.current().nextLong();

    private long sentNanos;
    private long lateNanos;

    /** The acknowledged position last sent to the follower, or -1 for a new follower. */
    private long sentAckPosition;

    /** The records that are too large to replicate. They leave holes in the replica. */
    private final RangeSet oversized = new RangeSet();

    /** The position of the latest waiter. */
    private final AtomicLong awaitedPosition = new AtomicLong();

    /** The end of the queue when the follower was selected, or events were last taken over. */
    private long catchUpPosition;

    /** The start of the queue, and the end of its dead letters, at one recent time. */
    private long heldStart;

    private long heldDeadLettersEnd;

    /** The end of the dead letters when the follower had caught up, or -1. */
    private long earlierDeadLettersEnd = -1;

    /** When a repair last made progress or was not needed. */
    private long repairNanos;

    /** A future that completes when the queue is replicated up to a position. */
    private record Waiter(
            long from, long position, long sinceNanos, CompletableFuture<Void> done) {}

    /**
     * @param deadLetters returns the leader of the journal to which this queue passes events, if
     *     any
     */
    QueueLeader(
            String name,
            ReplicatedQueue queue,
            QueuePeers peers,
            QueueReplicaStore replicas,
            Supplier<@Nullable QueueLeader> deadLetters,
            EventLoopExecutor loop) {
        this.deadLetters = deadLetters;
        this.name = name;
        this.queue = queue;
        this.files = queue.files();
        this.peers = peers;
        this.replicas = replicas;
        this.loop = loop;
        this.startNanos = loop.nanoTime();
        this.repairNanos = startNanos;
        this.journalId = files.id();
        Journal journal = files.journal();
        this.initialEnd = journal.end();
        awaitedPosition.set(initialEnd);
        this.awaitedFollower =
                journal.start() == initialEnd && !journal.isEndUncertain() ? "" : files.follower();
    }

    private boolean hasElapsed(long sinceNanos, Duration duration) {
        return loop.nanoTime() - sinceNanos >= duration.toNanos();
    }

    /**
     * Returns whether the previous follower has yet to report which events it took over.
     * Thread-safe.
     */
    boolean isAwaitingFollower() {
        return !awaitedFollower.isEmpty() && !hasElapsed(startNanos, PEER_TIMEOUT);
    }

    /** Returns the follower's node name, or an empty string if there is none. Thread-safe. */
    String follower() {
        QueuePeer current = follower;
        return current == null ? "" : current.node().name();
    }

    /** Returns the number of unacknowledged bytes that exist only on this node. Thread-safe. */
    long unreplicatedBytes() {
        return unreplicatedBytesBefore(files.journal().end());
    }

    private long unreplicatedBytesBefore(long end) {
        return follower == null
                ? queuedBytes()
                : Math.max(0, end - safePosition())
                        + Math.max(0, followerHoleBytes - files.holeBytes());
    }

    private long queuedBytes() {
        long start = files.journal().start();
        return files.journal().end() - start;
    }

    /** Returns the bytes that lack a second copy on the given nodes, apart from the usual lag. */
    long backlogBytes(Set<String> nodes) {
        return hasFollowerAmong(nodes)
                ? unreplicatedBytesBefore(catchUpPosition)
                        + (files.isAwaitingRepair() ? files.holeBytes() : 0)
                : queuedBytes();
    }

    private boolean hasFollowerAmong(Set<String> nodes) {
        QueuePeer current = follower;
        return current != null && peers.all().contains(current) && nodes.contains(follower());
    }

    long end() {
        return files.journal().end();
    }

    /** Describes what is missing unless one of the nodes has the events before a position. */
    Optional<String> describeUncopied(long end, Set<String> nodes) {
        if (!hasFollowerAmong(nodes)) {
            return queuedBytes() == 0
                    ? Optional.empty()
                    : Optional.of(
                            queueId()
                                    + ": "
                                    + queuedBytes()
                                    + " bytes, which no running node follows");
        }
        return unreplicatedBytesBefore(Math.min(end, end())) == 0
                ? Optional.empty()
                : Optional.of(
                        queueId()
                                + ": "
                                + unreplicatedBytes()
                                + " bytes, which "
                                + follower()
                                + " has not confirmed");
    }

    /** Returns whether the events before a position have a copy, or can never have one. */
    private boolean isSettledBefore(long position) {
        long safe = safePosition();
        return safe >= position
                || oversized.toList().stream()
                        .anyMatch(range -> range.start() <= safe && position <= range.end());
    }

    /** Returns the leader of the dead letters, also if they have closed before this queue. */
    private @Nullable QueueLeader deadLetterLeader() {
        QueueLeader current = deadLetters.get();
        lastDeadLetterLeader = current == null ? lastDeadLetterLeader : current;
        return lastDeadLetterLeader;
    }

    /**
     * Returns whether the copies on former followers are no longer needed for dead letters. Ignores
     * those that are added after the first call for a follower, because they may never cease.
     */
    private boolean areEarlierDeadLettersCopied() {
        QueueLeader letters = deadLetterLeader();
        if (letters != null && earlierDeadLettersEnd < 0) {
            earlierDeadLettersEnd = letters.end();
        }
        return letters == null || letters.isSettledBefore(earlierDeadLettersEnd);
    }

    /** Returns whether no copy of this queue is needed any more, not even for a dead letter. */
    boolean isDrained() {
        QueueLeader letters = deadLetterLeader();
        return queuedBytes() == 0 && (letters == null || letters.isSettledBefore(letters.end()));
    }

    /**
     * Returns the position before which the follower may discard its copy. An event that has left
     * the queue may have become a dead letter, which must have a copy first.
     */
    private long discardablePosition(long start) {
        QueueLeader letters = deadLetterLeader();
        if (letters == null) {
            return start;
        }
        long end = letters.end();
        boolean isFree = sentAckPosition >= replicatedPosition || letters.isSettledBefore(end);
        if (!isFree && !letters.isSettledBefore(heldDeadLettersEnd)) {
            return sentAckPosition;
        }
        // Steps from one pair of positions to the next, because new dead letters may never cease.
        long position = isFree ? start : Math.max(sentAckPosition, Math.min(heldStart, start));
        heldStart = start;
        heldDeadLettersEnd = end;
        return position;
    }

    /** Adds the events that were just taken over to the backlog. */
    void onTakeover() {
        catchUpPosition = files.journal().end();
    }

    /** Returns the position before which all readable events are replicated or acknowledged. */
    private long safePosition() {
        long position = Math.max(replicatedPosition, files.journal().start());
        Range hole = files.journal().holeAfter(position);
        return hole != null && hole.start() <= position ? hole.end() : position;
    }

    QueueId queueId() {
        return new QueueId(peers.localNodeName(), name, files.id());
    }

    /**
     * Returns a stage that completes when all currently queued events are replicated or
     * acknowledged, or when no follower is available. It fails if copying takes too long.
     * Thread-safe.
     */
    CompletionStage<Void> whenReplicated() {
        long end = files.journal().end();
        var waiter =
                new Waiter(
                        awaitedPosition.getAndSet(end),
                        end,
                        loop.nanoTime(),
                        new CompletableFuture<>());
        waiters.add(waiter);
        return waiter.done();
    }

    private boolean isFollowerSilent() {
        return isInFlight && hasElapsed(sentNanos, REPLY_TIMEOUT);
    }

    private boolean hasOversizedRecord(Waiter waiter) {
        return oversized.toList().stream()
                .anyMatch(
                        range -> range.start() < waiter.position() && waiter.from() < range.end());
    }

    private void completeWaiters() {
        long safePosition =
                follower == null || isFollowerSilent() ? Long.MAX_VALUE : safePosition();
        oversized.remove(0, files.journal().start());
        for (var pending = waiters.iterator(); pending.hasNext(); ) {
            Waiter waiter = pending.next();
            if (waiter.position() > safePosition) {
                break;
            }
            if (safePosition == Long.MAX_VALUE || !hasOversizedRecord(waiter)) {
                pending.remove();
                waiter.done().complete(null);
            }
        }
        while (!waiters.isEmpty() && hasElapsed(waiters.element().sinceNanos(), WAITER_TIMEOUT)) {
            waiters.remove()
                    .done()
                    .completeExceptionally(
                            new IOException("timed out copying the event to another node"));
        }
    }

    /** Sends pending changes to the follower, and requests missing records. */
    void push() throws IOException {
        try {
            if (!isClosed) {
                holders.keySet().retainAll(peers.all());
                fetchHoles();
                checkJournalId();
                checkFollower();
                sendNextBatch();
            }
        } finally {
            completeWaiters();
        }
    }

    private void checkJournalId() throws IOException {
        if (files.journal().isEndUncertain()
                && !awaitedFollower.isEmpty()
                && !isAwaitingFollower()) {
            files.regenerateId(); // the absent follower may have records at positions that are
            // used again
        }
        if (journalId != files.id()) {
            journalId = files.id();
            awaitedFollower = "";
            follower = null;
            holders.clear();
        }
    }

    private void fetchHoles() {
        long holesFound = files.journal().holesFound();
        holders.values().forEach(holder -> holder.poll(files.journal(), loop.nanoTime()));
        if (!files.isAwaitingRepair()
                || (!peers.canDetectFailures() && !hasElapsed(startNanos, STARTUP_TIMEOUT))) {
            repairNanos = loop.nanoTime();
        }
        boolean isExhausted =
                !holders.isEmpty()
                        && !isAwaitingFollower()
                        && holders.values().stream()
                                .allMatch(holder -> holder.isExhausted(holesFound));
        if (files.isAwaitingRepair() && (isExhausted || hasElapsed(repairNanos, PEER_TIMEOUT))) {
            // Without a copy in reach, further holes would each wait in vain.
            files.abandonHoles(holders.isEmpty() ? Long.MAX_VALUE : holesFound);
        }
    }

    void onRepair(QueuePeer peer, Repair repair) throws IOException {
        HoleFetcher holder = holders.get(peer);
        if (holder != null && holder.onRepair(queue, repair, loop.nanoTime())) {
            repairNanos = loop.nanoTime();
        }
        push();
    }

    /**
     * Selects a follower by rendezvous hashing. It remains the follower while it is available and
     * keeps up, even if other nodes join.
     */
    private void checkFollower() throws IOException {
        QueuePeer current = follower;
        slowNodes.values().removeIf(since -> hasElapsed(since, SLOW_NODE_PAUSE));
        if (current == null || !canFollow(current)) {
            follower = null;
            if (!select(awaitedFollower::equals)
                    && (!isAwaitingFollower() || !waiters.isEmpty())
                    && !select(node -> !slowNodes.containsKey(node))) {
                select(node -> true);
            }
        } else if (isFollowerSilent()
                || (!waiters.isEmpty()
                        && lateNanos + (isInFlight ? loop.nanoTime() - sentNanos : 0)
                                >= SLOW_TIMEOUT.toNanos())) {
            String slow = current.node().name();
            slowNodes.put(slow, loop.nanoTime());
            if (select(node -> !slowNodes.containsKey(node))
                    || (isFollowerSilent() && select(node -> !node.equals(slow)))) {
                LOG.warn("Node {} is slow to copy {}; using node {}", slow, queueId(), follower());
            }
        }
    }

    private boolean canFollow(QueuePeer peer) {
        return peer.follows(name) && !peers.isLeaving(peer.node().name());
    }

    /** Returns whether the follower knows what is acknowledged, and would not send it again. */
    boolean isFollowerCurrent() {
        return follower == null || (!isInFlight && sentAckPosition == files.journal().start());
    }

    private boolean select(Predicate<String> isEligible) throws IOException {
        List<Node> candidates =
                peers.all().stream()
                        .filter(peer -> canFollow(peer) && isEligible.test(peer.node().name()))
                        .map(QueuePeer::node)
                        .toList();
        QueuePeer chosen =
                RendezvousHash.of(candidates, queueId().mapping() + " of " + peers.localNodeName())
                        .flatMap(node -> peers.find(node.name()))
                        .orElse(null);
        if (chosen == null) {
            return false;
        }
        isInFlight = false;
        lateNanos = 0;
        sentAckPosition = -1;
        earlierDeadLettersEnd = -1;
        replicatedPosition = 0;
        followerHoleBytes = 0;
        catchUpPosition = files.journal().end();
        follower = chosen;
        files.setFollower(chosen.node().name());
        return true;
    }

    private void sendNextBatch() throws IOException {
        QueuePeer current = follower;
        if (current == null || isInFlight) {
            return;
        }
        long from = Math.max(replicatedPosition, files.journal().start());
        // The first message only queries the follower's existing position.
        List<JournalRecord> records =
                sentAckPosition < 0 || !current.isWritable() ? List.of() : readBatch(from, current);
        // Records that were acknowledged during the read must not look like a hole.
        long start = files.journal().start();
        long acknowledgedPosition = discardablePosition(start);
        if (start > Math.max(replicatedPosition, acknowledgedPosition)) {
            records = List.of(); // they do not continue the replica
        }
        if (sentAckPosition < 0) {
            // Until it has reported, the follower may hold other records at the same positions.
            acknowledgedPosition = 0;
            from = 0;
        }
        if (!records.isEmpty()
                || acknowledgedPosition != sentAckPosition
                || hasElapsed(sentNanos, COMPARE_INTERVAL)) {
            current.send(
                    new Records(
                            queueId(),
                            acknowledgedPosition,
                            from,
                            records,
                            files.missing(),
                            ++sequence));
            isInFlight = true;
            sentNanos = loop.nanoTime();
            sentAckPosition = acknowledgedPosition;
            long end =
                    Math.max(
                            acknowledgedPosition,
                            records.isEmpty() ? from : records.getLast().end());
            sentPositions.merge(current.node().name(), end, Math::max);
        }
    }

    private List<JournalRecord> readBatch(long from, QueuePeer peer) throws IOException {
        long next = from;
        for (Range range : oversized.toList()) {
            if (range.start() <= next) {
                next = Math.max(next, range.end());
            }
        }
        List<JournalRecord> records =
                files.read(next, files.journal().end(), peer.batchBytes()).records();
        List<JournalRecord> sendable = records.stream().takeWhile(peer::canSend).toList();
        if (sendable.isEmpty() && !records.isEmpty()) {
            LOG.warn(
                    "An event in {} exceeds the cluster's message.limit and is not copied",
                    queueId());
            oversized.add(next, records.getFirst().end());
            files.onChange(); // schedules the next batch
        }
        return sendable;
    }

    /**
     * Applies a peer's progress report, which also acknowledges events that the peer has taken
     * over.
     */
    void onProgress(QueuePeer peer, QueueReplicationMessage.Progress progress) throws IOException {
        String node = peer.node().name();
        if (progress.queue().journalId() == files.id()
                && progress.end() > Math.max(initialEnd, sentPositions.getOrDefault(node, 0L))) {
            LOG.warn(
                    "Node {} holds events that are missing from {} and will forward them",
                    node,
                    queueId());
            files.regenerateId();
        }
        if (progress.queue().journalId() != files.id()) {
            peer.send(new QueueReplicationMessage.Release(progress.queue(), false, List.of()));
            return;
        }
        if (holders.putIfAbsent(peer, new HoleFetcher(peer, queueId())) == null) {
            files.abandonHoles(0);
        }
        replicas.acknowledge(queueId(), queue, progress.acknowledgedPosition(), progress.missing());
        if (node.equals(awaitedFollower)) {
            awaitedFollower = "";
        }
        if (peers.isLeaving(node) && peers.all().stream().noneMatch(this::canFollow)) {
            release(peer); // no other follower will take its place
        }
        if (peer != follower || progress.sequence() != sequence) {
            return;
        }
        if (isInFlight) {
            lateNanos =
                    hasElapsed(sentNanos, SLOW_REPLY) ? lateNanos + loop.nanoTime() - sentNanos : 0;
        }
        isInFlight = false;
        replicatedPosition = progress.end();
        followerHoleBytes = progress.holeBytes();
        if (holders.size() > 1
                && backlogBytes(Set.of(node)) == 0
                && areEarlierDeadLettersCopied()) {
            holders.keySet().stream()
                    .filter(other -> other != peer)
                    .toList()
                    .forEach(this::release);
        }
    }

    private void release(QueuePeer peer) {
        holders.remove(peer);
        peer.send(new QueueReplicationMessage.Release(queueId(), true, files.missing()));
    }

    /** Sends the final state to the follower and stops replication. */
    void onQueueClosed() {
        isClosed = true;
        QueuePeer last = follower;
        long start = files.journal().start();
        if (isDrained()) {
            // A node that has removed the mapping first holds a replica, but is not the follower.
            List.copyOf(holders.keySet()).forEach(this::release);
        } else if (last != null && holders.containsKey(last)) {
            long acknowledged = Math.max(0, discardablePosition(start));
            last.send(
                    new Records(
                            queueId(),
                            acknowledged,
                            start,
                            List.of(),
                            files.missing(),
                            ++sequence));
        }
        follower = null;
        completeWaiters();
    }
}
