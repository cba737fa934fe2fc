package io.patchbay.store.replication;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.spi.cluster.ClusterChannel;
import io.patchbay.spi.cluster.ClusterIdentity;
import io.patchbay.spi.cluster.ClusterIdentity.Resignation;
import io.patchbay.spi.cluster.DataHolder;
import io.patchbay.spi.cluster.Gossip;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.LocalStore;
import io.patchbay.spi.store.Store;
import io.patchbay.store.replication.replica.CausalContext;
import io.patchbay.store.replication.replica.DisseminationSettings;
import io.patchbay.store.replication.replica.RecordReceipts;
import io.patchbay.store.replication.replica.Replica;
import io.patchbay.store.replication.replica.ReplicaState;
import io.patchbay.support.concurrent.Threads;
import io.patchbay.support.health.CatchUpGate;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;
import io.patchbay.support.memory.MemoryPolicy;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Replicates the local store once other nodes exist, and decides when the store may be used. An
 * empty node must first copy a peer's records or establish that it is the first node. A restarted
 * node must first catch up, so that it does not accept revoked credentials. A node with a damaged
 * store must copy the records of a peer, however long that takes. Thread-safe and non-blocking.
 */
final class ReplicationLifecycle implements ClusterIdentity, DataHolder, AutoCloseable {
    /**
     * The services that cluster initialization needs. Never called with this object's monitor held.
     */
    interface BootstrapContext {
        /** See {@link io.patchbay.spi.cluster.Cluster#bootstrapBlocker}. */
        Optional<String> blocker(Set<String> emptyNodes);

        void announceIdentity();

        /** Registers the store once it is ready, and a new instance after a withdrawal. */
        void publishStore(Store store);

        /** Shuts down the router, because the node cannot safely continue to serve. */
        void shutdownNode(String reason);

        /** Unregisters the store service and returns when its users have stopped. */
        void withdrawStore();
    }

    private static final Logger LOG = LoggerFactory.getLogger(ReplicationLifecycle.class);

    private final LocalStore local;
    private final StoreQuota quota;
    private final MergeRuleRegistry rules;
    private volatile String node;
    private final BootstrapContext context;
    private final StoredClusterIdentity identity;

    /** Whether the node started with records, which it may use without asking its seeds. */
    private final boolean hasOwnRecords;

    /** Orders the registration and withdrawal of the store service. */
    private final Object publication = new Object();

    private volatile ReplicatedStore store;
    private volatile Set<String> peers = Set.of();
    private volatile boolean isResetting;
    private boolean awaitsDefaults;

    private final ProblemReporter problems = new ProblemReporter();
    private final ReplicationChannels channels = new ReplicationChannels();
    private final ReplicationGossip gossip = new ReplicationGossip();
    private final DisseminationSettings dissemination;

    /** Withholds the store of a restarted node, whose users would act on stale records. */
    private final CatchUpGate catchUp = new CatchUpGate(System::nanoTime);

    /** The reachable nodes, or empty during discovery. */
    private volatile Optional<Set<String>> discoveredPeers = Optional.empty();

    private volatile boolean isOpen;
    private boolean isOpening;
    private volatile boolean isClosed;
    private volatile @Nullable Replicator replicator;
    private volatile ReplicaState state = ReplicaState.STANDALONE;
    private volatile boolean hasResigned;
    private volatile String pendingCondition = "cluster discovery";

    /**
     * @param node the name of this node, or an empty string without a cluster bundle
     */
    ReplicationLifecycle(
            LocalStore local,
            MergeRuleRegistry rules,
            DisseminationSettings dissemination,
            String node,
            BootstrapContext context) {
        this.dissemination = dissemination;
        this.local = local;
        this.quota = new StoreQuota(local, MemoryPolicy.STORED_RECORDS.bytes());
        this.rules = rules;
        this.context = context;
        this.identity = new StoredClusterIdentity(local);
        this.store =
                new ReplicatedStore(local, quota, identity, () -> this.node, channels::isSynced);
        var storage = new LocalReplicaStorage(local);
        this.node = node.isEmpty() ? Replica.storedNodeName(storage) : node;
        boolean wasReplicated = Replica.wasReplicated(storage);
        boolean isDamaged = local.damage().isPresent();
        this.hasOwnRecords = wasReplicated && !isDamaged && Replica.hasRecords(storage);
        if (wasReplicated || isDamaged) {
            catchUp.close("the store is catching up with other nodes");
            ensureReplicator();
        } else if (Replica.hasRecords(storage) || claim().state() == State.PROVISIONAL) {
            publishStore();
        }
    }

    /**
     * Updates the set of other reachable nodes.
     *
     * @param isDiscovering whether node discovery is still in progress
     */
    void updateMembership(Set<String> reachableNodes, boolean isDiscovering) {
        peers = reachableNodes;
        discoveredPeers = isDiscovering ? Optional.empty() : Optional.of(reachableNodes);
        if (replicator == null
                && reachableNodes.isEmpty()
                && !isDiscovering
                && mayBootstrap(reachableNodes)
                && bootstrapStandalone()) {
            context.announceIdentity();
            publish();
        } else if (needsReplica() && (!reachableNodes.isEmpty() || !isDiscovering)) {
            // Start versioning only now, so that records created while standalone rank below those
            // that the cluster already has.
            ensureReplicator();
        }
        submit(replica -> replica.protocol().updateMembership(reachableNodes, isDiscovering));
        reportWait();
    }

    /** Sets the name from a cluster bundle that was installed after this object was created. */
    synchronized void setNodeName(String name) {
        if (replicator == null) {
            node = name;
        }
    }

    @Override
    public Optional<String> memberName() {
        return replicator == null || node.isEmpty() ? Optional.empty() : Optional.of(node);
    }

    private synchronized boolean needsReplica() {
        return !isOpen && !isResetting;
    }

    private boolean mayBootstrap(Set<String> emptyNodes) {
        return hasOwnRecords
                || (claim().state() == State.EMPTY && context.blocker(emptyNodes).isEmpty());
    }

    private synchronized boolean bootstrapStandalone() {
        if (replicator != null || !identity.tryCreateClusterId()) {
            return false;
        }
        // Without a cluster bundle the node has no name, and no peer needs the marker.
        if (!node.isEmpty()) {
            local.commit(List.of(BootstrapMarker.put(node)));
        }
        isOpen = true;
        return true;
    }

    /** Adds the cluster ID and the marker to the step that starts a new history. */
    private void bootstrapReplica(Replica replica) {
        if (claim().state() == State.EMPTY
                && replica.isSoleWriter()
                && identity.tryCreateClusterId()) {
            replica.write(List.of(BootstrapMarker.put(node)));
            submit(committed -> context.announceIdentity());
        }
    }

    @Override
    public Claim claim() {
        return identity.claim();
    }

    @Override
    public synchronized Verdict negotiate(Claim peer) {
        // A link would make starting nodes wait for the records of an expelled one.
        if (isResetting || (state.isExpelled() && !isOpen)) {
            return Verdict.RETRY;
        }
        Verdict verdict = identity.negotiate(peer);
        if (verdict == Verdict.RETRY) {
            LOG.warn(
                    "Discarding this node's generated administrator and keys to join cluster {}",
                    peer.id());
            isResetting = true;
            Threads.start("patchbay-replication-reset", this::reset);
        }
        return verdict;
    }

    /**
     * Empties a provisional node. It has no links and no replicator, and accepts none meanwhile.
     */
    private void reset() {
        try {
            store.discard();
            synchronized (publication) {
                pendingCondition = "the initial copy from another node";
                context.withdrawStore();
            }
            local.commit(List.of()).toCompletableFuture().join(); // flush earlier writes
            identity.discardRecords().toCompletableFuture().join();
            synchronized (this) {
                store =
                        new ReplicatedStore(
                                local, quota, identity, () -> this.node, channels::isSynced);
                isOpen = false;
                isResetting = false;
            }
        } catch (RuntimeException e) {
            context.shutdownNode(
                    "failed to discard this node's generated records before joining a cluster: "
                            + e);
        }
    }

    private void publishStore() {
        synchronized (this) {
            if (isOpen) {
                return;
            }
            isOpen = true;
        }
        publish();
    }

    /** Keeps a new realm from inheriting the data of a namesake that the store no longer knows. */
    private synchronized void recordOfflineRestore() {
        if (isResetting
                || new LocalReplicaStorage(local)
                                .read(LocalStore.RESTORED_MAP, LocalStore.RESTORED_KEY)
                        == null) {
            return;
        }
        List<Change> changes =
                List.of(
                        RecordReceipts.restoreMarker(local.incarnation()),
                        Change.remove(LocalStore.RESTORED_MAP, LocalStore.RESTORED_KEY));
        if (replicator == null) {
            local.commitOrRetain(changes);
        } else {
            submit(replica -> replica.write(changes));
        }
    }

    private void publish() {
        recordOfflineRestore();
        synchronized (publication) {
            if (!isClosed && claim().state() != State.JOINING) {
                pendingCondition = "";
                reportWait();
                context.publishStore(store);
            }
        }
    }

    /**
     * Starts the replicator if necessary. Subsequent changes are versioned, so that peers can
     * detect gaps.
     */
    private synchronized Replicator ensureReplicator() {
        Replicator running = replicator;
        if (running == null) {
            LOG.info("Store replication started");
            identity.markLinked();
            running =
                    new Replicator(
                            local,
                            rules,
                            channels,
                            gossip,
                            dissemination,
                            node,
                            new ReplicatorObserver());
            running.submit(replica -> replica.protocol().setBootstrapCondition(this::mayBootstrap));
            if (local.damage().isPresent()) {
                running.submit(replica -> replica.protocol().requireCopy());
            }
            replicator = running;
            store.enableReplication(running);
            running.start(isOpen);
        }
        return running;
    }

    private final class ReplicatorObserver implements Replicator.Observer {
        @Override
        public void beforeCommit(Replica replica) {
            bootstrapReplica(replica);
        }

        @Override
        public void afterStep(Replica replica) {
            updateState(replica);
        }

        @Override
        public void onFatalError(String reason) {
            if (!isClosed && (isOpening || isOpen)) {
                context.shutdownNode(reason);
            }
        }
    }

    /** Updates the state after a replica step. Runs on the replicator thread. */
    private void updateState(Replica replica) {
        boolean wasExpelled = state.isExpelled();
        hasResigned = replica.hasResigned();
        state = replica.state();
        channels.updateSynced(replica);
        if (!isOpen) {
            catchUp.setProgress(replica.protocol().progress());
        }
        // No minimum applies, because operators need the master realm of an isolated node.
        discoveredPeers.ifPresent(nodes -> catchUp.update(nodes, channels::isSynced, 0));
        if (state.isExpelled()) {
            if (!wasExpelled && !hasResigned) {
                fence();
                reportWait();
            }
        } else if (!isOpening && !isOpen) {
            openWhenInitialized();
            reportWait();
        } else if (isOpen && !isClosed) {
            store.publishCapacity();
        }
    }

    private void openWhenInitialized() {
        Optional<String> initializer =
                BootstrapMarker.read(local).filter(name -> !name.equals(node));
        // The removal of the marker can arrive before the defaults that preceded it.
        awaitsDefaults = initializer.isPresent() || (awaitsDefaults && state.peersAhead() > 0);
        if (state.isBootstrapped()
                && catchUp.isOpen()
                && !awaitsDefaults
                && !claim().id().isEmpty()) {
            isOpening = true;
            // Consumers of the store may block on commits, which this thread has to process.
            Threads.start("patchbay-replication-open", this::repairAndPublish);
        } else if (initializer.isPresent()) {
            pendingCondition = "node " + initializer.get() + " to finish initializing the cluster";
        } else {
            pendingCondition = catchUp.withProgress("the records of another node");
        }
    }

    private void repairAndPublish() {
        if (local.damage().isPresent()) {
            try {
                local.completeRepair().toCompletableFuture().join();
            } catch (CompletionException e) {
                LOG.warn("The store stopped before its repair was complete", e);
                return;
            }
            LOG.warn(
                    "Copied the records of another node to the damaged store; lost commits"
                            + " that no other node had received must be repeated");
        }
        publishStore();
    }

    /** Stops an expelled node from serving, because its permissions data may be stale. */
    private void fence() {
        if (isOpening || isOpen) {
            context.shutdownNode(EXPELLED_MESSAGE);
        } else {
            LOG.error("The store is unavailable: {}", EXPELLED_MESSAGE);
        }
    }

    private void submit(Consumer<Replica> action) {
        Replicator running = replicator;
        if (running != null) {
            running.submit(action);
        }
    }

    /** Resolves existing conflicts again after the merge rules have changed. */
    void reevaluateConflicts() {
        submit(Replica::reevaluateConflicts);
    }

    @Override
    public Members members() {
        return Replica.members(new LocalReplicaStorage(local));
    }

    @Override
    public CompletionStage<Void> expel(String removedNode) {
        LOG.info("Expelling node {} from store replication", removedNode);
        Replicator running = replicator;
        return running == null
                ? CompletableFuture.completedStage(null)
                : running.submitAndCommit(replica -> replica.expel(removedNode));
    }

    @Override
    public CompletionStage<Void> resign(Set<String> remaining) {
        return replicator().orElseThrow().submitAndCommit(replica -> replica.resign(remaining));
    }

    @Override
    public CompletionStage<Resignation> resignation() {
        Replicator running = replicator;
        return running == null
                ? CompletableFuture.completedStage(Resignation.NONE)
                : running.query(Replica::pollResignation);
    }

    @Override
    public DataHolder.Kind kind() {
        return DataHolder.Kind.RECORDS;
    }

    @Override
    public CopyCheck checkCopies() {
        var covered = new AtomicReference<CausalContext>();
        return running ->
                replicator()
                        .map(it -> it.query(replica -> describeUncopied(replica, covered, running)))
                        .orElse(
                                CompletableFuture.completedStage(
                                        List.of("the records have not been replicated")));
    }

    private static List<String> describeUncopied(
            Replica replica, AtomicReference<CausalContext> covered, Set<String> running) {
        if (!replica.isBootstrapped() || replica.isImporting()) {
            return List.of("the records are being loaded");
        }
        covered.compareAndSet(null, replica.protocol().seenChanges());
        long count =
                replica.protocol().countUnconfirmed(Objects.requireNonNull(covered.get()), running);
        return count == 0 ? List.of() : List.of("the records: " + count + " changes");
    }

    @Override
    public CompletionStage<List<String>> handOver(Set<String> remaining) {
        return replicator()
                .orElseThrow()
                .query(
                        replica ->
                                replica.protocol().handOver(remaining)
                                        ? List.of()
                                        : List.of(
                                                "other nodes have not confirmed the latest records"));
    }

    /** Registers a channel to another node. Runs on the channel's event loop. */
    ConnectionHandler openChannel(ClusterChannel channel, String remoteNode) {
        return channels.open(channel, remoteNode, ensureReplicator());
    }

    /** Spreads and receives changes through the given gossip until the registration is closed. */
    ListenerRegistration bindGossip(Gossip clusterGossip) {
        return gossip.bind(clusterGossip, this::replicator);
    }

    StoreUsage usage() {
        return quota.usage();
    }

    ReplicaState state() {
        return state;
    }

    ReplicationChannels channels() {
        return channels;
    }

    Optional<Replicator> replicator() {
        return Optional.ofNullable(replicator);
    }

    Optional<String> unmetCondition() {
        if (state.isExpelled()) {
            return Optional.of(hasResigned ? "this node was decommissioned" : EXPELLED_MESSAGE);
        }
        Optional<Throwable> failure = replicator().flatMap(Replicator::failure);
        if (failure.isPresent()) {
            String message =
                    "store replication failed; writes will fail until this node is restarted: ";
            return Optional.of(message + failure.get());
        }
        return describeWait();
    }

    /** Lists the wait for the records among the problems, like those for logs and queues. */
    private void reportWait() {
        Optional<String> wait = state.isExpelled() ? Optional.of(EXPELLED_MESSAGE) : describeWait();
        synchronized (problems) {
            // The store may have been published meanwhile, after which nothing reports again.
            if (wait.isPresent() && !pendingCondition.isEmpty()) {
                problems.raise(ProblemKind.DATA_INCOMPLETE, "store", wait.get());
            } else {
                problems.clear(ProblemKind.DATA_INCOMPLETE, "store");
            }
        }
    }

    private Optional<String> describeWait() {
        Optional<String> catchUpReason = catchUp.unmetCondition();
        return catchUpReason.isPresent() || pendingCondition.isEmpty()
                ? catchUpReason
                : Optional.of("the store waits for " + pendingCondition + bootstrapDetail());
    }

    private String bootstrapDetail() {
        if (claim().state() == State.EMPTY) {
            return context.blocker(peers).map(reason -> " (" + reason + ")").orElse("");
        }
        if (local.damage().isPresent()) {
            var others = new TreeSet<>(members().active());
            others.remove(node);
            return " (%srestore a backup; see docs/guides/backup-and-upgrade.md)"
                    .formatted(
                            others.isEmpty()
                                    ? ""
                                    : "start one of " + String.join(", ", others) + ", or else ");
        }
        return peers.isEmpty()
                ? " (a cluster exists but is unreachable; if it is lost, remove data/store* and see docs/concepts/replication.md)"
                : "";
    }

    /** Prevents the store from being published from now on. */
    void stopPublishing() {
        isClosed = true;
    }

    @Override
    public void close() {
        Replicator running = replicator;
        if (running != null) {
            running.close();
        }
        channels.close();
        quota.close();
        problems.close();
    }
}
