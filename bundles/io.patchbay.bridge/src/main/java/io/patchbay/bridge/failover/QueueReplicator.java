package io.patchbay.bridge.failover;

import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.bridge.queue.DurableOutbox;
import io.patchbay.bridge.queue.FormatLookup;
import io.patchbay.bridge.queue.QueuedEventCodec;
import io.patchbay.spi.cluster.Cluster;
import io.patchbay.spi.cluster.ClusterChannel;
import io.patchbay.spi.cluster.ClusterProtocol;
import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.cluster.NodeRemovalListener;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;

/**
 * Replicates each local queue to one other node, and takes over the queues that this node follows
 * when their leader fails. The work runs on a dedicated loop that may block on disk I/O.
 * Thread-safe.
 */
public final class QueueReplicator implements ClusterProtocol, NodeRemovalListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(QueueReplicator.class);

    /**
     * Delay for batching changes. Many events are acknowledged within it and need no replication.
     */
    private static final Duration PUSH_DELAY = Duration.ofMillis(10);

    /** How long this node does not follow a mapping after failing to write its replica. */
    private static final Duration WRITE_ERROR_PAUSE = Duration.ofSeconds(30);

    private final EventLoopExecutor loop;
    private final QueuePeers peers = new QueuePeers();
    private final Map<String, ReplicationHandle> localQueues = new ConcurrentHashMap<>();
    private final QueueReplicaStore replicas;
    private final QueueFollower follower;
    private final boolean isEnabled;
    private final AtomicBoolean isPushScheduled = new AtomicBoolean();

    /** Mappings whose replicas could not be written on this node. Confined to the loop. */
    private final Set<String> failedMappings = new HashSet<>();

    /** The replication of an open local queue. Thread-safe. */
    public final class ReplicationHandle implements AutoCloseable {
        private final QueueLeader leader;
        private final FailoverTarget failoverTarget;

        private ReplicationHandle(QueueLeader leader, FailoverTarget failoverTarget) {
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
            if (localQueues.remove(leader.mapping, this)) {
                long acknowledgedPosition = leader.outbox.acknowledgedPosition();
                boolean isEmpty = leader.outbox.size() == 0;
                execute(() -> leader.onQueueClosed(acknowledgedPosition, isEmpty));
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
        var codec = new QueuedEventCodec(formats);
        this.follower =
                new QueueFollower(
                        replicas, peers, this::findFailoverTarget, codec, failoverTimeout, loop);
    }

    private Optional<FailoverTarget> findFailoverTarget(String mapping) {
        return Optional.ofNullable(localQueues.get(mapping)).map(queue -> queue.failoverTarget);
    }

    /** Sets the cluster that this router has joined. */
    public void connect(Cluster cluster) {
        peers.connect(cluster);
    }

    public void disconnect(Cluster cluster) {
        peers.disconnect(cluster);
    }

    /**
     * Starts replicating a mapping's queue.
     *
     * @param directory the queue directory
     */
    public ReplicationHandle replicate(
            String mapping, DurableOutbox outbox, Path directory, FailoverTarget failoverTarget)
            throws IOException {
        var leader = new QueueLeader(mapping, outbox, directory.resolve("follower"), peers, loop);
        var localQueue = new ReplicationHandle(leader, failoverTarget);
        if (isEnabled) {
            localQueues.put(mapping, localQueue);
            outbox.setListener(this::schedulePush);
            advertiseMappings();
            schedulePush();
        }
        return localQueue;
    }

    /** A task that performs blocking file I/O. */
    private interface IoTask {
        void run() throws IOException;
    }

    private void execute(IoTask task) {
        loop.execute(() -> runLoggingErrors(task));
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
        return new QueueReplicationMessage.Mappings(names);
    }

    void schedulePush() {
        if (!peers.isEmpty() && isPushScheduled.compareAndSet(false, true)) {
            loop.schedule(this::push, PUSH_DELAY);
        }
    }

    private void push() {
        isPushScheduled.set(false);
        localQueues.values().forEach(QueueReplicator::push);
    }

    private static void push(ReplicationHandle queue) {
        runLoggingErrors(queue.leader::push);
    }

    /** Checks for failed nodes and pushes pending changes. Must be called every second. */
    public void tick() {
        if (!peers.isEmpty() || !replicas.all().isEmpty()) {
            loop.execute(follower::checkFailover);
            loop.execute(this::push);
        }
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
                    follower.onPeerConnected(peer);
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
                push();
            }
            case QueueReplicationMessage.Records records -> applyRecords(peer, records);
            case QueueReplicationMessage.Progress progress -> {
                if (progress.queue().node().equals(peers.localNodeName())) {
                    peer.addReplica(progress.queue());
                    handle(peer, progress);
                } else {
                    follower.onPeerProgress(peer, progress);
                }
            }
            case QueueReplicationMessage.Release release -> follower.release(release);
        }
    }

    private void handle(QueuePeer peer, QueueReplicationMessage.Progress progress)
            throws IOException {
        ReplicationHandle queue = localQueues.get(progress.queue().mapping());
        if (queue != null) {
            queue.leader.onProgress(peer, progress);
            push(queue);
        }
    }

    /**
     * Writes records to a replica. On failure, withdraws the mapping for a while so that the leader
     * selects another follower.
     */
    private void applyRecords(QueuePeer peer, QueueReplicationMessage.Records records) {
        try {
            follower.applyRecords(peer, records);
        } catch (IOException e) {
            LOG.error(
                    "Failed to write the replica of {}; not following the mapping for {} s",
                    records.queue(),
                    WRITE_ERROR_PAUSE.toSeconds(),
                    e);
            failedMappings.add(records.queue().mapping());
            peers.broadcast(mappings());
            loop.schedule(() -> resumeFollowing(records.queue()), WRITE_ERROR_PAUSE);
        }
    }

    /** Offers the mapping again. If the error persists, the next write withdraws it again. */
    private void resumeFollowing(QueueId queue) {
        runLoggingErrors(() -> replicas.reopen(queue));
        failedMappings.remove(queue.mapping());
        peers.broadcast(mappings());
    }

    @Override
    public void onNodeRemoved(String node) {
        loop.execute(() -> follower.onNodeRemoved(node));
    }

    public ReplicationStatus status(String mapping) {
        ReplicationHandle queue = localQueues.get(mapping);
        var replicaBytes = new TreeMap<String, Long>();
        for (QueueReplica replica : replicas.all()) {
            if (replica.queue.mapping().equals(mapping)) {
                long bytes = replica.outbox.end() - replica.outbox.acknowledgedPosition();
                replicaBytes.merge(replica.queue.node(), bytes, Long::sum);
            }
        }
        return queue == null
                ? new ReplicationStatus("", 0, replicaBytes)
                : new ReplicationStatus(
                        queue.leader.follower(), queue.leader.unreplicatedBytes(), replicaBytes);
    }

    /** Closes the replicas. Must be called after all queues are closed. */
    @Override
    public void close() {
        loop.execute(replicas::close);
    }
}
