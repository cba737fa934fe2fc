package io.patchbay.bridge.failover;

import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.bridge.failover.QueueReplicationMessage.Backlog;
import io.patchbay.bridge.failover.QueueReplicationMessage.BacklogQuery;
import io.patchbay.bridge.failover.QueueReplicationMessage.Fetch;
import io.patchbay.bridge.failover.QueueReplicationMessage.Move;
import io.patchbay.bridge.failover.QueueReplicationMessage.Moved;
import io.patchbay.bridge.failover.QueueReplicationMessage.Repair;
import io.patchbay.bridge.queue.DeadLetter;
import io.patchbay.bridge.queue.DeadLetterQueue;
import io.patchbay.bridge.queue.DurableOutbox;
import io.patchbay.bridge.queue.FormatLookup;
import io.patchbay.bridge.queue.OutboxReplica;
import io.patchbay.bridge.queue.QueueJournal;
import io.patchbay.bridge.queue.QueuedEvent;
import io.patchbay.bridge.queue.QueuedEventCodec;
import io.patchbay.bridge.queue.ReplicatedQueue;
import io.patchbay.bridge.support.ErrorMessages;
import io.patchbay.journal.JournalRecord;
import io.patchbay.spi.cluster.Cluster;
import io.patchbay.spi.cluster.ClusterChannel;
import io.patchbay.spi.cluster.ClusterProtocol;
import io.patchbay.spi.cluster.DataHolder;
import io.patchbay.spi.cluster.Node;
import io.patchbay.support.disk.CopyLifecycle;
import io.patchbay.support.disk.CopyState;
import io.patchbay.support.disk.Disk.Purpose;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Replicates each local queue to one other node, and takes over the queues that this node follows
 * when their leader fails. The work runs on a dedicated loop that may block on disk I/O.
 * Thread-safe.
 */
public final class QueueReplicator implements ClusterProtocol, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(QueueReplicator.class);

    /**
     * Delay for batching changes. Many events are acknowledged within it and need no replication.
     */
    private static final Duration PUSH_DELAY = Duration.ofMillis(10);

    /** How long this node does not follow a mapping after failing to write its replica. */
    private static final Duration WRITE_ERROR_PAUSE = Duration.ofSeconds(30);

    /** The bytes that are verified per second, shared among all queues and replicas. */
    private static final long VERIFY_BYTES = 4 << 20;

    private static final int REPORT_INTERVAL_TICKS = 5;

    private final QueuedEventCodec codec;
    private final CopyLifecycle lifecycle = new CopyLifecycle("bridge", "the bridge data");
    private final AtomicBoolean isTickScheduled = new AtomicBoolean();
    private long ticks;
    private boolean isClosed;
    private final EventLoopExecutor loop;
    private final QueuePeers peers = new QueuePeers();
    private final Backlogs backlogs = new Backlogs(peers);
    private final Map<String, ReplicationHandle> localQueues = new ConcurrentHashMap<>();
    private final QueueReplicaStore replicas;
    private final DrainedQueues drainedQueues;
    private final QueueFollower follower;
    private final boolean isEnabled;
    private final AtomicBoolean isPushScheduled = new AtomicBoolean();

    /** Mappings whose replicas could not be written on this node. */
    private final Set<String> failedMappings = ConcurrentHashMap.newKeySet();

    private volatile Set<String> abandonedMappings = Set.of();

    /** The directories of the queues that must have a second copy, open or not, by queue name. */
    private volatile Map<String, Path> requiredQueues = Map.of();

    /** The replication of an open local queue. Thread-safe. */
    public final class ReplicationHandle implements AutoCloseable {
        private final QueueLeader leader;
        private final QueueFollower.Importer failoverTarget;

        private final QueueMover mover;
        private final MoveTarget moveTarget;

        private ReplicationHandle(
                QueueLeader leader, QueueFollower.Importer failoverTarget, MoveTarget moveTarget) {
            this.mover = new QueueMover(leader, peers, loop);
            this.moveTarget = moveTarget;
            this.leader = leader;
            this.failoverTarget = failoverTarget;
        }

        /** Returns whether the previous follower has yet to report which events it took over. */
        public boolean isAwaitingFollower() {
            return isEnabled && leader.isAwaitingFollower();
        }

        /**
         * Returns a stage that completes when the queued events are replicated or no follower is
         * available.
         */
        public CompletionStage<Void> whenReplicated() {
            if (!isEnabled || peers.isEmpty()) {
                return CompletableFuture.completedFuture(null);
            }
            CompletionStage<Void> replicated = leader.whenReplicated();
            execute(leader::push);
            return replicated;
        }

        /** Stops replication. Must be called before the queue is closed. */
        @Override
        public void close() {
            if (localQueues.remove(leader.name, this)) {
                execute(() -> onQueueClosed(leader));
                advertiseMappings();
            }
        }
    }

    /**
     * The replication status of a mapping.
     *
     * @param follower the follower's node name, or an empty string if there is none
     * @param unreplicatedBytes the number of queued bytes that exist only on this node
     * @param replicaBytes the sizes of the replicas held by this node, by leader name
     */
    public record ReplicationStatus(
            String follower, long unreplicatedBytes, Map<String, Long> replicaBytes) {}

    /**
     * Opens the existing replicas.
     *
     * @param directory the replica directory
     * @param realms returns the realm of a mapping, or an empty string if it is unknown
     * @param failoverTimeout how long a node must be unreachable before its queues are taken over;
     *     zero disables replication
     * @param loop an executor that may block on disk I/O
     */
    public QueueReplicator(
            Path directory,
            UnaryOperator<String> realms,
            FormatLookup formats,
            Duration failoverTimeout,
            EventLoopExecutor loop) {
        this.loop = loop;
        this.isEnabled = !failoverTimeout.isZero();
        this.replicas = new QueueReplicaStore(directory, realms, loop.nanoTime());
        this.drainedQueues = new DrainedQueues(directory.resolveSibling("_drained"));
        this.codec = new QueuedEventCodec(formats);
        this.follower =
                new QueueFollower(replicas, peers, this::findFailoverTarget, failoverTimeout, loop);
    }

    private Optional<QueueFollower.Importer> findFailoverTarget(String mapping) {
        return Optional.ofNullable(localQueues.get(mapping))
                .filter(queue -> isEnabled || peers.isLeaving())
                .map(queue -> queue.failoverTarget);
    }

    /** Returns the states of the mappings' data, which their catalog must drive. */
    public CopyLifecycle lifecycle() {
        return lifecycle;
    }

    /** Sets the cluster that this router has joined. */
    public void connect(Cluster cluster) {
        peers.connect(cluster);
    }

    public void disconnect(Cluster cluster) {
        peers.disconnect(cluster);
    }

    /**
     * Sets the journals that must have a second copy before a new node is ready. Only open ones are
     * copied, so a new node waits for the others, such as those of a mapping that fails to start.
     *
     * @param queues the directories of the queues, by the ID of the mapping's data
     * @param deadLetters the directories of the dead letters, likewise
     */
    public void setRequiredQueues(Map<String, Path> queues, Map<String, Path> deadLetters) {
        var byName = new HashMap<>(queues);
        deadLetters.forEach((id, directory) -> byName.put(id + QueueId.DEAD_LETTERS, directory));
        requiredQueues = byName;
    }

    /**
     * Returns the size of the {@linkplain #setRequiredQueues required} queues that are not open.
     * Includes sent events that are still in their files. Blocks on the disk.
     */
    public long closedQueueBytes() {
        return requiredQueues.entrySet().stream()
                .filter(queue -> !localQueues.containsKey(queue.getKey()))
                .mapToLong(queue -> sizeOfClosedQueue(queue.getValue()))
                .sum();
    }

    private static long sizeOfClosedQueue(Path directory) {
        try {
            return QueueJournal.segmentBytes(directory);
        } catch (IOException | UncheckedIOException e) {
            LOG.debug("Failed to measure {}", directory, e);
            return 1; // must not pass for an empty queue
        }
    }

    /** Starts replicating and verifying a mapping's queue. */
    public ReplicationHandle replicate(
            String mapping, DurableOutbox outbox, FailoverTarget target) {
        return register(
                mapping,
                outbox,
                (source, records, isUrgent) -> {
                    List<QueuedEvent> events = source.toEvents(records, codec);
                    return takeOver(outbox, target, records, events, isUrgent)
                            .thenApply(done -> events.size());
                },
                move -> {
                    List<QueuedEvent> events =
                            OutboxReplica.toEvents(move.queue().journalId(), move.records(), codec);
                    if (events.size() < move.records().size()) {
                        throw new IOException("an event cannot be decoded");
                    }
                    return takeOver(outbox, target, move.records(), events, true);
                });
    }

    private CompletionStage<Void> takeOver(
            DurableOutbox outbox,
            FailoverTarget target,
            List<JournalRecord> records,
            List<QueuedEvent> events,
            boolean isUrgent) {
        long bytes = records.stream().mapToLong(it -> it.end() - it.position()).sum();
        return target.takeOver(events, isUrgent)
                .thenRunAsync(
                        () -> runLoggingErrors(() -> outbox.files().onTakenOver(bytes)), loop);
    }

    /** Starts replicating and verifying a mapping's dead letters. */
    public ReplicationHandle replicate(String mapping, DeadLetterQueue deadLetters) {
        return register(
                mapping + QueueId.DEAD_LETTERS,
                deadLetters,
                (source, records, isUrgent) -> {
                    List<DeadLetter> batch = source.toDeadLetters(records);
                    deadLetters.takeOver(batch);
                    return CompletableFuture.completedStage(batch.size());
                },
                move -> {
                    deadLetters.takeOverRecords(move.records());
                    return CompletableFuture.completedStage(null);
                });
    }

    /** Adds the records of a leaving node to a local queue, without dropping any. */
    private interface MoveTarget {
        CompletionStage<Void> add(Move move) throws IOException;
    }

    private ReplicationHandle register(
            String name,
            ReplicatedQueue queue,
            QueueFollower.Importer importer,
            MoveTarget moveTarget) {
        Supplier<@Nullable QueueLeader> deadLetters =
                () -> {
                    ReplicationHandle handle = localQueues.get(name + QueueId.DEAD_LETTERS);
                    return handle == null ? null : handle.leader;
                };
        var leader = new QueueLeader(name, queue, peers, replicas, deadLetters, loop);
        var localQueue =
                new ReplicationHandle(
                        leader,
                        (source, records, isUrgent) ->
                                importer.takeOver(source, records, isUrgent)
                                        .whenCompleteAsync((count, e) -> leader.onTakeover(), loop),
                        moveTarget);
        if (isEnabled && !queue.files().follower().isEmpty()) {
            queue.files().abandonHoles(0);
        }
        localQueues.put(name, localQueue);
        if (isEnabled) {
            queue.files().setListener(this::schedulePush);
            advertiseMappings();
            schedulePush();
        }
        return localQueue;
    }

    private void onQueueClosed(QueueLeader leader) {
        leader.onQueueClosed();
        QueueJournal files = leader.queue.files();
        long start = files.journal().start();
        if (start > 0
                && leader.isDrained()
                && !files.follower().isEmpty()
                && files.missing().isEmpty()) {
            drainedQueues.add(files.id(), start);
        }
    }

    /** A task that performs blocking file I/O. */
    private interface IoTask {
        void run() throws IOException;
    }

    private void execute(IoTask task) {
        loop.execute(
                () -> {
                    if (!isClosed) {
                        runLoggingErrors(task);
                    }
                });
    }

    private static void runLoggingErrors(IoTask task) {
        try {
            task.run();
        } catch (IOException | RuntimeException e) {
            LOG.error("A bridge queue replication task failed; replication continues", e);
        }
    }

    /** Broadcasts the mappings for which this node can act as a follower. */
    private void advertiseMappings() {
        if (!peers.isEmpty()) {
            execute(() -> peers.broadcast(mappings()));
        }
    }

    private QueueReplicationMessage.Mappings mappings() {
        var names = new HashSet<>(localQueues.keySet());
        names.removeAll(failedMappings);
        return new QueueReplicationMessage.Mappings(isEnabled ? names : Set.of());
    }

    void schedulePush() {
        if (!peers.isEmpty() && isPushScheduled.compareAndSet(false, true)) {
            loop.schedule(this::push, PUSH_DELAY);
        }
    }

    private void push() {
        isPushScheduled.set(false);
        if (isEnabled && !isClosed) {
            localQueues.values().forEach(QueueReplicator::push);
        }
    }

    private static void push(ReplicationHandle queue) {
        runLoggingErrors(queue.leader::push);
    }

    /** Verifies files, checks for failed nodes and pushes changes. Must be called every second. */
    public void tick() {
        if (isTickScheduled.compareAndSet(false, true)) {
            execute(this::runPeriodicTasks);
        }
    }

    private void runPeriodicTasks() {
        isTickScheduled.set(false);
        verify();
        follower.checkFailover();
        if (!peers.isLeaving()) {
            localQueues.values().forEach(queue -> queue.mover.reset());
        }
        push();
        if (++ticks % REPORT_INTERVAL_TICKS == 0) {
            peers.all().stream().filter(QueuePeer::isWritable).forEach(follower::reportReplicas);
        }
        queryBacklogs();
        runLoggingErrors(drainedQueues::save);
    }

    private void verify() {
        var queues = new ArrayList<ReplicatedQueue>();
        localQueues.values().forEach(handle -> queues.add(handle.leader.queue));
        queues.forEach(queue -> runLoggingErrors(queue.files()::reduceTakenOverBytes));
        replicas.all().forEach(replica -> queues.add(replica.outbox));
        long waiting =
                queues.stream()
                        .map(queue -> queue.files().journal())
                        .filter(journal -> journal.start() < journal.end())
                        .count();
        for (ReplicatedQueue queue : queues) {
            runLoggingErrors(
                    () ->
                            queue.files()
                                    .verify(VERIFY_BYTES / Math.max(1, waiting), loop.nanoTime()));
            if (queue instanceof DeadLetterQueue deadLetters) {
                runLoggingErrors(deadLetters::refreshIndex);
            }
        }
    }

    private void queryBacklogs() {
        if (!lifecycle.isWaiting()) {
            backlogs.clear();
            return;
        }
        var query = new BacklogQuery(lifecycle.isAny(CopyState.COPYING), peers.reachableNames());
        backlogs.put(peers.localNodeName(), backlog(query));
        peers.broadcast(query);
    }

    private Backlog backlog(BacklogQuery query) {
        // A node that only restarts replaces no copy, so it need not wait for a mapping's repair.
        Set<String> required = query.isNew() ? requiredQueues.keySet() : Set.of();
        long bytes =
                follower.onBacklogQuery(query, required) + (query.isNew() ? closedQueueBytes() : 0);
        for (ReplicationHandle queue : localQueues.values()) {
            bytes += queue.leader.backlogBytes(query.nodes());
        }
        return new Backlog(isEnabled ? bytes : 0, peers.reachableNames(), lifecycle.isSource());
    }

    /**
     * Returns what must still be copied before this node is ready, or empty. This can end a wait,
     * so call it only when the mappings and the other nodes are known. Does not block.
     */
    public Optional<String> unmetCondition() {
        // Without its cluster, as during a shutdown, this node would seem to be the only member.
        if (lifecycle.isWaiting() && !peers.hasLostCluster()) {
            lifecycle.onAllCompared(
                    isEnabled
                            ? backlogs.memberCopies(loop.nanoTime(), failedMappings.isEmpty())
                            : List.of());
        }
        return lifecycle.unmetCondition();
    }

    /** See {@link DataHolder#checkCopies}. Covers the open queues and all replicas. */
    public DataHolder.CopyCheck checkCopies() {
        var ends = new HashMap<QueueLeader, Long>();
        return running ->
                CompletableFuture.supplyAsync(() -> describeUncopied(ends, running), loop);
    }

    /**
     * Events pass from a replica to the queue, and on to the dead letters. The end of a journal is
     * therefore fixed only once the earlier ones of its mapping have their copies.
     */
    private List<String> describeUncopied(Map<QueueLeader, Long> ends, Set<String> running) {
        var found = new ArrayList<String>();
        var unsettledMappings = new HashSet<String>();
        if (isClosed) {
            found.add("the bridge is stopping");
        }
        for (QueueReplica replica : replicas.all()) {
            if (isNeeded(replica)
                    && (replica.isLeaderDamaged || !follower.isFollowing(replica, running))) {
                found.add(
                        "the copy of %s: %d bytes, which no running node is known to have"
                                .formatted(replica.queue, replica.bytes()));
                unsettledMappings.add(replica.queue.mapping());
            }
        }
        for (ReplicationHandle queue : new TreeMap<>(localQueues).values()) {
            QueueLeader leader = queue.leader;
            String mapping = leader.queueId().mapping();
            Optional<String> missing =
                    leader.describeUncopied(
                            ends.computeIfAbsent(leader, QueueLeader::end), running);
            if (unsettledMappings.contains(mapping)) {
                ends.remove(leader);
            }
            if (missing.isPresent()) {
                found.add(missing.get());
                unsettledMappings.add(mapping);
            }
        }
        return found;
    }

    @Override
    public String name() {
        return "bridges";
    }

    @Override
    public ConnectionHandler open(ClusterChannel channel, Node node, int index) {
        var peer = new QueuePeer(channel, node, this);
        loop.execute(
                () -> {
                    peers.add(peer);
                    peer.send(mappings());
                    queryBacklogs();
                });
        return peer;
    }

    /** Called on the channel's event loop. */
    void onPeerMessage(QueuePeer peer, QueueReplicationMessage message) {
        execute(() -> handle(peer, message));
    }

    /** Called on the channel's event loop. */
    void onPeerClosed(QueuePeer peer) {
        loop.execute(
                () -> {
                    peers.remove(peer);
                    peer.follows(Set.of());
                    push();
                });
    }

    private void handle(QueuePeer peer, QueueReplicationMessage message) throws IOException {
        switch (message) {
            case QueueReplicationMessage.Mappings mappings -> {
                peer.follows(mappings.names());
                follower.reportReplicas(peer);
                push();
            }
            case QueueReplicationMessage.Records records -> applyRecords(peer, records);
            case QueueReplicationMessage.Progress progress -> {
                if (progress.queue().node().equals(peers.localNodeName())) {

                    handle(peer, progress);
                } else {
                    follower.onPeerProgress(peer, progress);
                }
            }
            case QueueReplicationMessage.Release release -> follower.release(release);
            case Fetch fetch -> answer(peer, fetch);
            case Repair repair -> {
                QueueLeader leader = leaderOf(repair.queue());
                if (leader != null) {
                    leader.onRepair(peer, repair);
                } else {
                    follower.onRepair(peer, repair);
                }
            }
            case Move move ->
                    accept(move)
                            .whenComplete(
                                    (done, failure) ->
                                            peer.send(
                                                    new Moved(
                                                            move.queue(),
                                                            move.end(),
                                                            failure == null
                                                                    ? ""
                                                                    : ErrorMessages.describe(
                                                                            failure))));
            case Moved moved -> {
                ReplicationHandle queue = localQueues.get(moved.queue().name());
                if (queue != null) {
                    queue.mover.onMoved(peer, moved);
                }
            }
            case BacklogQuery query -> {
                // Queues that are not open yet would pass for empty ones. The peer asks again.
                if (!lifecycle.isLoading()) {
                    peer.send(backlog(query));
                }
            }
            case Backlog backlog -> backlogs.put(peer.node().name(), backlog);
        }
    }

    private @Nullable QueueLeader leaderOf(QueueId id) {
        ReplicationHandle queue = localQueues.get(id.name());
        return queue != null && queue.leader.queueId().equals(id) ? queue.leader : null;
    }

    private void answer(QueuePeer peer, Fetch fetch) throws IOException {
        QueueLeader leader = leaderOf(fetch.queue());
        ReplicatedQueue source =
                leader != null
                        ? leader.queue
                        : replicas.find(fetch.queue()).map(replica -> replica.outbox).orElse(null);
        if (source != null) {
            HoleFetcher.answer(peer, fetch, source.files());
        }
    }

    private void handle(QueuePeer peer, QueueReplicationMessage.Progress progress)
            throws IOException {
        ReplicationHandle queue = localQueues.get(progress.queue().name());
        if (leaderOf(progress.queue()) == null
                && drainedQueues.covers(progress.queue().journalId(), progress.end())) {
            peer.send(new QueueReplicationMessage.Release(progress.queue(), true, List.of()));
        } else if (isEnabled && queue != null) {
            queue.leader.onProgress(peer, progress);
            push(queue);
            if (progress.queue().isDeadLetters()) {
                // Its queue may be waiting to release the copies of their events.
                Optional.ofNullable(localQueues.get(progress.queue().mapping()))
                        .ifPresent(QueueReplicator::push);
            }
        } else if (queue != null && peers.isLeaving(peer.node().name())) {
            // A copy from before replication was disabled would keep that node from leaving.
            peer.send(
                    new QueueReplicationMessage.Release(
                            progress.queue(),
                            progress.queue().equals(queue.leader.queueId()),
                            queue.leader.queue.files().missing()));
        }
    }

    /**
     * Writes records to a replica. On failure, withdraws the mapping for a while so that the leader
     * selects another follower.
     */
    private void applyRecords(QueuePeer peer, QueueReplicationMessage.Records records) {
        try {
            boolean isFirstCopy = lifecycle.is(records.queue().mapping(), CopyState.COPYING);
            follower.applyRecords(peer, records, isFirstCopy ? Purpose.MOVE : Purpose.ADD);
        } catch (IOException e) {
            LOG.error(
                    "Failed to write the replica of {}; not following the mapping for {} s",
                    records.queue(),
                    WRITE_ERROR_PAUSE.toSeconds(),
                    e);
            failedMappings.add(records.queue().name());
            peers.broadcast(mappings());
            loop.schedule(() -> resumeFollowing(records.queue()), WRITE_ERROR_PAUSE);
        }
    }

    /** Offers the mapping again. If the error persists, the next write withdraws it again. */
    private void resumeFollowing(QueueId queue) {
        runLoggingErrors(() -> replicas.reopen(queue));
        failedMappings.remove(queue.name());
        peers.broadcast(mappings());
    }

    private CompletionStage<Void> accept(Move move) {
        ReplicationHandle queue = localQueues.get(move.queue().name());
        if (queue == null || peers.isLeaving()) {
            return CompletableFuture.failedStage(
                    new IOException(queue == null ? "the mapping does not run" : "it is leaving"));
        }
        try {
            return queue.moveTarget.add(move);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedStage(e);
        }
    }

    /** See {@link DataHolder#handOver}. Works even if replication is disabled. */
    public CompletableFuture<List<String>> handOver(Set<String> remaining) {
        return CompletableFuture.supplyAsync(() -> moveQueues(remaining), loop);
    }

    private List<String> moveQueues(Set<String> remaining) {
        var pending = new ArrayList<String>();
        if (isClosed) {
            pending.add("the bridge is stopping");
        }
        // Only its leader knows whether a replica is the last copy, and releases it if not.
        peers.all().stream().filter(QueuePeer::isWritable).forEach(follower::reportReplicas);
        replicas.all().stream()
                .filter(this::isNeeded)
                .forEach(
                        replica ->
                                pending.add(
                                        "this node still holds a copy of "
                                                + replica.queue
                                                + ", until another node has it; if this lasts, see 'patchbay cluster problems'"));
        // Queues precede their dead letters, to which they can pass events meanwhile.
        for (ReplicationHandle queue : new TreeMap<>(localQueues).values()) {
            try {
                queue.mover.handOver(remaining).ifPresent(pending::add);
            } catch (IOException e) {
                pending.add(queue.leader.queueId() + " cannot be read: " + e);
            }
        }
        return pending;
    }

    /** Sets the IDs of the data whose replicas may be lost with this node. */
    public void setAbandonedMappings(List<String> ids) {
        abandonedMappings = new HashSet<>(ids);
    }

    private boolean isNeeded(QueueReplica replica) {
        return !replica.isEmpty() && !abandonedMappings.contains(replica.queue.mapping());
    }

    /** Deletes the replicas of a mapping that does not run. Blocks. */
    public void deleteReplicas(String mapping) throws IOException {
        var deletion =
                new FutureTask<>(
                        () -> {
                            for (QueueReplica replica : replicas.all()) {
                                if (replica.queue.mapping().equals(mapping)) {
                                    replicas.delete(replica);
                                }
                            }
                            return true;
                        });
        loop.execute(deletion);
        try {
            deletion.get(5, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException(e);
        } finally {
            deletion.cancel(false);
        }
    }

    public ReplicationStatus status(String mapping) {
        ReplicationHandle queue = localQueues.get(mapping);
        var replicaBytes = new TreeMap<String, Long>();
        for (QueueReplica replica : replicas.all()) {
            if (replica.queue.name().equals(mapping)) {
                long bytes = replica.bytes();
                replicaBytes.merge(replica.queue.node(), bytes, Long::sum);
            }
        }
        return queue == null || !isEnabled
                ? new ReplicationStatus("", 0, replicaBytes)
                : new ReplicationStatus(
                        queue.leader.follower(), queue.leader.unreplicatedBytes(), replicaBytes);
    }

    /** Closes the replicas. Must be called after all queues are closed. */
    @Override
    public void close() {
        execute(
                () -> {
                    isClosed = true;
                    replicas.close();
                    drainedQueues.save();
                });
    }
}
