package io.patchbay.store.replication;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.spi.cluster.ClusterIdentity.State;
import io.patchbay.spi.store.BackupSummary;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.LocalStore;
import io.patchbay.spi.store.RecordMap;
import io.patchbay.spi.store.Store;
import io.patchbay.spi.store.StoreException;
import io.patchbay.spi.store.StoreException.Reason;
import io.patchbay.spi.store.StoredMap;
import io.patchbay.spi.store.WriteOrigin;
import io.patchbay.store.replication.replica.RecordReceipts;
import io.patchbay.store.replication.replica.Replica;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The {@link Store} that other bundles use. Reads are always local. Writes go directly to the local
 * store until replication is enabled.
 */
final class ReplicatedStore implements Store {
    private final LocalStore local;
    private final StoreQuota quota;
    private final AtomicBoolean isPublishingCapacity = new AtomicBoolean();
    private final ReadWriteLock lock = new ReentrantReadWriteLock();
    private final StoredClusterIdentity identity;
    private final Supplier<String> nodeName;
    private final Predicate<String> isSynced;
    private @Nullable Replicator replicator;
    private volatile boolean isDiscarded;

    ReplicatedStore(
            LocalStore local,
            StoreQuota quota,
            StoredClusterIdentity identity,
            Supplier<String> nodeName,
            Predicate<String> isSynced) {
        this.isSynced = isSynced;
        this.nodeName = nodeName;
        this.local = local;
        this.quota = quota;
        this.identity = identity;
    }

    /** Rejects all further writes. Earlier writes are queued in the local store on return. */
    void discard() {
        excludingWrites(() -> isDiscarded = true);
    }

    private void excludingWrites(Runnable action) {
        lock.writeLock().lock();
        try {
            action.run();
        } finally {
            lock.writeLock().unlock();
        }
    }

    @Override
    public boolean isDiscarded() {
        return isDiscarded;
    }

    @Override
    public CompletionStage<Void> completeBootstrap() {
        return BootstrapMarker.read(local).isEmpty()
                ? CompletableFuture.completedStage(null)
                : write(List.of(), List.of(BootstrapMarker.remove()), WriteOrigin.GENERATED)
                        .thenAccept(isWritten -> {});
    }

    /** Routes subsequent writes through the replicator, ordered after those already submitted. */
    void enableReplication(Replicator newReplicator) {
        excludingWrites(() -> replicator = newReplicator);
    }

    /** Tells the other nodes this node's capacity, unless they know it. The next call retries. */
    void publishCapacity() {
        Optional<Change> update = quota.capacityUpdate(nodeName());
        if (update.isPresent()
                && local.failure().isEmpty()
                && !peerNames().isEmpty()
                && isPublishingCapacity.compareAndSet(false, true)) {
            write(List.of(), List.of(update.get()), WriteOrigin.GENERATED)
                    .whenComplete((isWritten, failure) -> isPublishingCapacity.set(false));
        }
    }

    @Override
    public void declare(StoredMap map) {
        quota.declare(map);
    }

    @Override
    public RecordMap map(String name) {
        return local.map(name);
    }

    @Override
    public CompletionStage<Void> commit(List<Change> changes) {
        return commit(changes, WriteOrigin.USER);
    }

    @Override
    public CompletionStage<Void> commit(List<Change> changes, WriteOrigin origin) {
        return compareAndCommit(List.of(), changes, origin).thenAccept(isWritten -> {});
    }

    @Override
    public CompletionStage<Boolean> compareAndCommit(
            List<Change> expected, List<Change> changes, WriteOrigin origin) {
        for (Change change : changes) {
            if (Replica.isInternalMap(change.map())) {
                throw new IllegalArgumentException(
                        "the map " + change.map() + " is reserved for replication");
            }
        }
        local.validate(changes.stream().map(Replica::metadataChange).toList());
        return write(expected, changes, origin);
    }

    private CompletionStage<Boolean> write(
            List<Change> expected, List<Change> changes, WriteOrigin origin) {
        boolean isUserData =
                origin == WriteOrigin.USER
                        && changes.stream().map(Change::map).anyMatch(Replica::isReplicated);
        return local.failOnStall(
                () -> ifWritable(isUserData, () -> submit(expected, changes, origin)));
    }

    private CompletionStage<Boolean> submit(
            List<Change> expected, List<Change> changes, WriteOrigin origin) {
        local.validate(changes);
        Replicator running = replicator;
        Supplier<CompletionStage<Boolean>> commit =
                () ->
                        running == null
                                ? local.compareAndCommit(expected, changes, origin)
                                : running.commit(
                                        List.copyOf(expected), List.copyOf(changes), origin);
        return origin == WriteOrigin.USER
                ? quota.admit(changes, running != null, commit)
                : commit.get();
    }

    /** User data makes the identity permanent first, so that it can never be discarded. */
    private <T> CompletionStage<T> ifWritable(
            boolean isUserData, Supplier<CompletionStage<T>> write) {
        lock.readLock().lock();
        try {
            if (isUserData && !isDiscarded && !identity.establish()) {
                return rejected(Reason.OVERLOADED, "the cluster identity could not be stored");
            }
            if (isDiscarded || identity.claim().state() == State.JOINING) {
                return rejected(Reason.STOPPED, "this node is joining another cluster");
            }
            return write.get();
        } finally {
            lock.readLock().unlock();
        }
    }

    private static <T> CompletionStage<T> rejected(Reason reason, String message) {
        return CompletableFuture.failedStage(new StoreException(reason, message, null));
    }

    @Override
    public ListenerRegistration listen(ChangeListener listener) {
        return local.listen(changes -> notifyListener(listener, changes));
    }

    /** Notifies a listener of the changes, omitting replication metadata. */
    private static void notifyListener(ChangeListener listener, List<Change> changes) {
        Predicate<Change> isVisible = change -> !Replica.isInternalMap(change.map());
        List<Change> visible = changes.stream().filter(isVisible).toList();
        if (!visible.isEmpty() || changes.isEmpty()) {
            listener.committed(visible);
        }
    }

    @Override
    public String nodeName() {
        return nodeName.get();
    }

    @Override
    public Set<String> peerNames() {
        Set<String> names = new HashSet<>(Replica.members(new LocalReplicaStorage(local)).active());
        names.remove(nodeName());
        return names;
    }

    @Override
    public Set<String> removedNodeNames() {
        return Replica.members(new LocalReplicaStorage(local)).removed();
    }

    @Override
    public String version(String map, String key) {
        return new RecordReceipts(new LocalReplicaStorage(local)).version(map, key);
    }

    @Override
    public boolean hasReceived(String map, String key, String version) {
        return new RecordReceipts(new LocalReplicaStorage(local)).hasReceived(map, key, version)
                || peerNames().isEmpty();
    }

    @Override
    public boolean isSettled(String map, String key) {
        return new RecordReceipts(new LocalReplicaStorage(local)).isSettled(map, key)
                || peerNames().isEmpty();
    }

    @Override
    public Optional<String> lastRestoreId() {
        return new RecordReceipts(new LocalReplicaStorage(local))
                .lastRestoreId()
                .or(() -> Optional.of("").filter(unused -> peerNames().isEmpty()));
    }

    @Override
    public String clusterId() {
        return identity.claim().id();
    }

    @Override
    public boolean isSyncedWith(String node) {
        return isSynced.test(node);
    }

    @Override
    public String incarnation() {
        return local.incarnation();
    }

    @Override
    public CompletionStage<BackupSummary> backup(Path file) {
        return local.backup(file);
    }

    @Override
    public CompletionStage<BackupSummary> restore(Path file) {
        // The node stays in its cluster even if the backup was taken in another one.
        Supplier<CompletionStage<BackupSummary>> restore =
                () -> replicator == null ? restoreUnreplicated(file) : replicator.restore(file);
        return ifWritable(true, restore)
                .thenCompose(summary -> identity.save().thenApply(saved -> summary));
    }

    private CompletionStage<BackupSummary> restoreUnreplicated(Path file) {
        return local.restore(file)
                .thenCompose(
                        summary -> {
                            Change marker = RecordReceipts.restoreMarker(local.incarnation());
                            return local.commit(List.of(marker)).thenApply(marked -> summary);
                        });
    }
}
