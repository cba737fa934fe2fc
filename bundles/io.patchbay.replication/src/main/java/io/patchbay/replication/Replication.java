package io.patchbay.replication;

import io.patchbay.api.cluster.ClusterIdentity;
import io.patchbay.api.store.LocalStore;
import io.patchbay.api.store.Store;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.Peer;
import io.patchbay.replication.replica.Replica;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Shares the store of this node with the others as soon as there are any. A node whose store is
 * empty has none to offer until it has copied the records of another one, or knows that it is the
 * first; one that was away has none until it knows what the others have changed, as nobody must
 * come in who may not any more. Any thread; nothing blocks.
 */
final class Replication implements ClusterIdentity, AutoCloseable {
    /**
     * The services that cluster initialisation needs. Never called with this object's monitor held.
     */
    interface BootstrapContext {
        /** See {@link io.patchbay.api.cluster.Cluster#bootstrapBlocker}. */
        Optional<String> blocker(Set<String> emptyNodes);

        void announceIdentity();

        /** Unregisters the store service and returns when its users have stopped. */
        void withdrawStore();
    }

    private static final Logger LOG = LoggerFactory.getLogger(Replication.class);

    private static final String EXPELLED =
            "this node was expelled from the cluster: docs/replication.md says how it comes back";

    private final LocalStore local;
    private final MergeRules rules;
    private final String node;
    private final Consumer<Store> opener;
    private final Consumer<String> giveUp;
    private final BootstrapContext context;
    private final StoredIdentity identity;

    /** Whether the node started with records, which it may use without asking its seeds. */
    private final boolean hasOwnRecords;

    /** Orders the registration and withdrawal of the store service. */
    private final Object publication = new Object();

    private volatile SharedStore store;
    private volatile Set<String> peers = Set.of();
    private volatile boolean isResetting;
    private boolean awaitsDefaults;

    private final Channels channels = new Channels();
    private final CatchUp catchUp;
    private volatile boolean isOpen;
    private boolean isOpening;
    private volatile @Nullable Replicator replicator;
    private volatile ReplicaState state = ReplicaState.ALONE;
    private volatile String waiting = "who else is in the cluster";

    /**
     * @param node the name of this node
     * @param opener is given the store when it can be used, and a new one after a withdrawal
     * @param giveUp is told why the router must end: the others have expelled it while in use
     */
    Replication(
            LocalStore local,
            MergeRules rules,
            String node,
            Consumer<Store> opener,
            Consumer<String> giveUp,
            BootstrapContext context) {
        this.giveUp = giveUp;
        this.local = local;
        this.rules = rules;
        this.node = node;
        this.opener = opener;
        this.context = context;
        this.identity = new StoredIdentity(local);
        this.store = new SharedStore(local, identity);
        var disk = new StoreDisk(local);
        boolean wasShared = Replica.wasShared(disk);
        this.hasOwnRecords = wasShared && Replica.isUsed(disk);
        this.catchUp = new CatchUp(wasShared);
        if (wasShared) {
            replicate();
        } else if (Replica.isUsed(disk) || claim().state() == State.PROVISIONAL) {
            open();
        }
    }

    /**
     * Who else is there.
     *
     * @param isSearching whether others may be there of whom nothing is known yet
     */
    void present(Set<String> others, boolean isSearching) {
        peers = others;
        if (replicator == null
                && others.isEmpty()
                && !isSearching
                && mayBootstrap(others)
                && bootstrapStandalone()) {
            context.announceIdentity();
            publish();
        } else if (needsReplica() && (!others.isEmpty() || !isSearching)) {
            // Before that there are no changes to number: what this node may have to begin with
            // counts less than what others have had before.
            replicate();
        }
        tell(
                replica -> {
                    replica.present(others, isSearching);
                    catchUp.searching(isSearching);
                });
    }

    private synchronized boolean needsReplica() {
        return !isOpen && !isResetting;
    }

    private boolean mayBootstrap(Set<String> emptyNodes) {
        return hasOwnRecords
                || (claim().state() == State.EMPTY && context.blocker(emptyNodes).isEmpty());
    }

    private synchronized boolean bootstrapStandalone() {
        if (replicator != null || !identity.create()) {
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
        if (claim().state() == State.EMPTY && replica.isSoleWriter() && identity.create()) {
            replica.write(List.of(BootstrapMarker.put(node)));
            tell(committed -> context.announceIdentity());
        }
    }

    @Override
    public Claim claim() {
        return identity.claim();
    }

    @Override
    public synchronized Verdict negotiate(Claim peer) {
        if (isResetting) {
            return Verdict.RETRY;
        }
        Verdict verdict = identity.negotiate(peer);
        if (verdict == Verdict.RETRY) {
            LOG.warn(
                    "Discarding this node's generated administrator and keys to join cluster {}",
                    peer.id());
            isResetting = true;
            Thread.ofPlatform().name("patchbay-replication-reset").start(this::reset);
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
                waiting = "the records of another node";
                context.withdrawStore();
            }
            local.commit(List.of()).toCompletableFuture().join(); // flush earlier writes
            identity.discardRecords().toCompletableFuture().join();
            synchronized (this) {
                store = new SharedStore(local, identity);
                isOpen = false;
                isResetting = false;
            }
        } catch (RuntimeException e) {
            giveUp.accept("failed to discard the generated defaults: " + e);
        }
    }

    private void open() {
        synchronized (this) {
            if (isOpen) {
                return;
            }
            isOpen = true;
        }
        publish();
    }

    private void publish() {
        synchronized (publication) {
            if (claim().state() != State.JOINING) {
                waiting = "";
                opener.accept(store);
            }
        }
    }

    /** From now on changes are numbered, so that others can tell what they miss. */
    private synchronized Replicator replicate() {
        Replicator running = replicator;
        if (running == null) {
            LOG.info("The records of this node are shared with others from now on");
            identity.markLinked();
            running =
                    new Replicator(
                            local,
                            rules,
                            channels,
                            node,
                            isOpen,
                            this::bootstrapReplica,
                            this::observe);
            running.tell(replica -> replica.guardBootstrap(this::mayBootstrap));
            replicator = running;
            store.share(running);
            running.start();
        }
        return running;
    }

    /** On the thread of the replicator. */
    private void observe(Replica replica) {
        boolean wasExpelled = state.isExpelled();
        state = ReplicaState.of(replica);
        if (!catchUp.isDone()) {
            catchUp.check(replica.unheard());
        }
        if (state.isExpelled()) {
            if (!wasExpelled) {
                fence();
            }
        } else if (!isOpening && !isOpen) {
            openWhenInitialised();
        }
    }

    private void openWhenInitialised() {
        Optional<String> initialiser =
                BootstrapMarker.read(local).filter(name -> !name.equals(node));
        // The removal of the marker can arrive before the defaults that preceded it.
        awaitsDefaults = initialiser.isPresent() || (awaitsDefaults && state.behind() > 0);
        if (state.isBegun() && catchUp.isDone() && !awaitsDefaults && !claim().id().isEmpty()) {
            isOpening = true;
            // Whoever waits for the store may wait for changes next, which this thread makes.
            Thread.ofPlatform().name("patchbay-replication-open").start(this::open);
        } else {
            waiting =
                    initialiser
                            .map(name -> "node " + name + " to finish initialising the cluster")
                            .orElse("the records of another node");
        }
    }

    /** What this node knows of rights counts no more. */
    private void fence() {
        if (isOpening || isOpen) {
            giveUp.accept(EXPELLED);
        } else {
            LOG.error("{}", EXPELLED);
        }
    }

    private void tell(Consumer<Replica> action) {
        Replicator running = replicator;
        if (running != null) {
            running.tell(action);
        }
    }

    /** Merge rules have come or gone. */
    void reconsider() {
        tell(Replica::reconsider);
    }

    void expel(String gone) {
        LOG.info("{} is no member of the cluster any more", gone);
        tell(replica -> replica.expel(gone));
    }

    /** There is a channel to another node. On the loop of the channel. */
    Peer open(Connection channel, String other) {
        return channels.open(channel, other, replicate());
    }

    ReplicaState state() {
        return state;
    }

    Channels channels() {
        return channels;
    }

    Optional<Replicator> replicator() {
        return Optional.ofNullable(replicator);
    }

    Optional<String> waitingFor() {
        if (state.isExpelled()) {
            return Optional.of(EXPELLED);
        }
        Optional<Throwable> failure = replicator().flatMap(Replicator::failure);
        if (failure.isPresent()) {
            return failure.map(e -> "records cannot be changed before a restart: " + e);
        }
        Optional<String> missed = catchUp.waitingFor();
        return missed.isPresent() || waiting.isEmpty()
                ? missed
                : Optional.of("the store waits for " + waiting + bootstrapDetail());
    }

    private String bootstrapDetail() {
        if (claim().state() == State.EMPTY) {
            return context.blocker(peers).map(reason -> " (" + reason + ")").orElse("");
        }
        return peers.isEmpty()
                ? " (a cluster exists but is unreachable; if it is lost, remove data/store and see docs/replication.md)"
                : "";
    }

    @Override
    public void close() {
        Replicator running = replicator;
        if (running != null) {
            running.close();
        }
        channels.close();
    }
}
