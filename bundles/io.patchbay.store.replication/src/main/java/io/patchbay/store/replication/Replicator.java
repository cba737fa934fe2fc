package io.patchbay.store.replication;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.store.BackupSummary;
import io.patchbay.api.store.Change;
import io.patchbay.api.store.LocalStore;
import io.patchbay.api.store.StoreException;
import io.patchbay.api.store.WriteOrigin;
import io.patchbay.store.replication.replica.Replica;
import io.patchbay.store.replication.replica.ReplicaCounters;
import io.patchbay.store.replication.replica.ReplicaEffects;
import io.patchbay.store.replication.replica.ReplicationAnomaly;
import io.patchbay.store.replication.replica.ReplicationMessage;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Runs the local replica on a dedicated thread. Each iteration applies a batch of tasks, persists
 * the resulting changes in one commit, and only then sends messages to peers.
 */
final class Replicator implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Replicator.class);
    private static final long TICK_MS = 1000;
    private static final int MAX_BATCH_SIZE = 512;
    private static final long MAX_QUEUED_BYTES = 64 << 20;
    private static final int CHANGE_OVERHEAD_BYTES = 200;
    private static final int PAGE_BYTES = 128 << 10;

    private final LocalStore store;
    private final MergeRuleRegistry rules;
    private final ReplicationChannels channels;
    private final String node;
    private final Consumer<Replica> observer;
    private final Consumer<Replica> beforeCommit;
    private final ReplicaCounters counters = new ReplicaCounters();
    private final long[] loggedAnomalies = new long[ReplicationAnomaly.values().length];
    private final BlockingQueue<Task> tasks = new LinkedBlockingQueue<>();
    private final Queue<Task> postponed = new ArrayDeque<>();
    private final Queue<RestoreRequest> restores = new ArrayDeque<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final Thread thread =
            Thread.ofPlatform().name("patchbay-replication").daemon().unstarted(this::run);
    private boolean isInUse;
    private long nextTick = System.nanoTime();
    private volatile boolean isClosed;
    private @Nullable Replica replica;
    private volatile @Nullable Throwable failure;

    /**
     * An action on the replica, with an optional future that completes once its changes are
     * durable.
     */
    private record Task(Consumer<Replica> action, @Nullable CompletableFuture<Void> done) {
        /** Returns whether the task must wait until pre-existing records have been imported. */
        boolean awaitsImport() {
            return done == null;
        }

        void succeed() {
            if (done != null) {
                done.complete(null);
            }
        }

        void fail(StoreException failure) {
            if (done != null) {
                done.completeExceptionally(failure);
            }
        }
    }

    /**
     * @param beforeCommit may add changes to each step, on the replicator thread
     * @param observer receives the replica after each step, on the replicator thread
     */
    Replicator(
            LocalStore store,
            MergeRuleRegistry rules,
            ReplicationChannels channels,
            String node,
            Consumer<Replica> beforeCommit,
            Consumer<Replica> observer) {
        this.store = store;
        this.rules = rules;
        this.channels = channels;
        this.node = node;
        this.beforeCommit = beforeCommit;
        this.observer = observer;
    }

    /**
     * @param hasRecordsInUse whether this node's records are already in use
     */
    void start(boolean hasRecordsInUse) {
        isInUse = hasRecordsInUse;
        thread.start();
    }

    ReplicaCounters counters() {
        return counters;
    }

    /** Returns the error that stopped the replicator, if any. */
    Optional<Throwable> failure() {
        return Optional.ofNullable(failure);
    }

    /**
     * Checks that the local store accepts the map names and keys in a message.
     *
     * @throws IllegalArgumentException if it does not
     */
    void validate(ReplicationMessage message) {
        List<Change> changes = Replica.keysAsRemovals(message);
        store.validate(changes);
        store.validate(changes.stream().map(Replica::metadataChange).toList());
    }

    /** Queues an action on the replica. Actions run in submission order. */
    void submit(Consumer<Replica> action) {
        add(new Task(action, null));
    }

    private CompletableFuture<Void> submitAndCommit(Consumer<Replica> action) {
        var done = new CompletableFuture<Void>();
        add(new Task(action, done));
        return done;
    }

    private void add(Task task) {
        tasks.add(task);
        if (isClosed) {
            rejectQueued(); // the thread may have drained the queue already
        }
    }

    private void rejectQueued() {
        var remaining = new ArrayList<Task>();
        tasks.drainTo(remaining);
        remaining.forEach(task -> task.fail(stoppedException()));
    }

    /**
     * Commits the changes if the records have the expected values, and returns whether they did.
     */
    CompletionStage<Boolean> commit(
            List<Change> expected, List<Change> changes, WriteOrigin origin) {
        long bytes = estimateBytes(changes);
        if (queuedBytes.addAndGet(bytes) > Math.max(bytes, MAX_QUEUED_BYTES)) {
            queuedBytes.addAndGet(-bytes);
            String message = "the replication write queue is full with " + queuedBytes + " bytes";
            return CompletableFuture.failedStage(
                    new StoreException(StoreException.Reason.OVERLOADED, message, null));
        }
        var isWritten = new AtomicBoolean();
        CompletableFuture<Void> done =
                submitAndCommit(
                        replica -> {
                            if (replica.hasValues(expected)) {
                                replica.write(changes, origin);
                                isWritten.set(true);
                            }
                        });
        done.whenComplete((ignored, error) -> queuedBytes.addAndGet(-bytes));
        return done.minimalCompletionStage().thenApply(ignored -> isWritten.get());
    }

    /** Restores a backup and replicates the result to all nodes. */
    CompletionStage<BackupSummary> restore(Path file) {
        var request = new RestoreRequest(file, new CompletableFuture<>());
        return submitAndCommit(running -> restores.add(request))
                .thenCompose(ignored -> request.done())
                .minimalCompletionStage();
    }

    private record RestoreRequest(Path file, CompletableFuture<BackupSummary> done) {}

    private void performRestore(RestoreRequest request, Replica before)
            throws InterruptedException {
        Replica.Snapshot snapshot = before.snapshot();
        var changes = new ConcurrentLinkedQueue<Change>();
        ListenerRegistration registration = store.listen(changes::addAll);
        BackupSummary summary;
        try {
            summary = store.restore(request.file()).toCompletableFuture().join();
        } catch (CompletionException e) {
            request.done().completeExceptionally(e.getCause());
            return;
        } finally {
            registration.close();
        }
        Replica after = createReplica(true);
        after.onRestored(snapshot, List.copyOf(changes));
        channels.registerWith(after);
        replica = after;
        // Report success only after the new versions are durable; until then, peers would
        // overwrite the restored records.
        applyEffects(after, () -> request.done().complete(summary));
    }

    private static long estimateBytes(List<Change> changes) {
        long bytes = CHANGE_OVERHEAD_BYTES;
        for (Change change : changes) {
            int valueBytes = change.value() == null ? 0 : change.value().length;
            bytes += CHANGE_OVERHEAD_BYTES + change.key().length() + valueBytes;
        }
        return bytes;
    }

    private StoreException stoppedException() {
        Throwable cause = failure;
        String message =
                cause == null
                        ? "the store is closed"
                        : "store replication failed: " + cause.getMessage();
        return new StoreException(StoreException.Reason.STOPPED, message, cause);
    }

    private void run() {
        var batch = new ArrayList<Task>();
        try {
            store.commit(List.of()).toCompletableFuture().join(); // await earlier commits
            replica = createReplica(isInUse);
            while (!isClosed || !tasks.isEmpty()) {
                runIteration(replica, batch);
                batch.clear();
                while (!restores.isEmpty() && !replica.isImporting()) {
                    performRestore(restores.element(), replica);
                    restores.remove();
                }
            }
        } catch (InterruptedException e) {
            LOG.debug("The replicator thread was interrupted; stopping", e);
        } catch (RuntimeException | Error e) {
            failure = e;
            LOG.error(
                    "Store replication stopped after an unexpected error; writes to"
                            + " replicated records will fail until this node is restarted",
                    e);
        }
        isClosed = true;
        batch.forEach(task -> task.fail(stoppedException()));
        restores.forEach(request -> request.done().completeExceptionally(stoppedException()));
        rejectQueued();
    }

    private Replica createReplica(boolean isInUse) {
        return new Replica(
                new Replica.Context(
                        node,
                        store.incarnation(),
                        new LocalReplicaStorage(store),
                        System::currentTimeMillis,
                        new SecureRandom(),
                        rules,
                        PAGE_BYTES,
                        counters),
                isInUse);
    }

    private void runIteration(Replica replica, List<Task> batch) throws InterruptedException {
        if (replica.isImporting()) {
            replica.importBatch();
        } else if (tasks.isEmpty() && postponed.isEmpty()) {
            Task next = tasks.poll(nextTick - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (next != null) {
                batch.add(next);
            }
        }
        batch.addAll(postponed);
        postponed.clear();
        tasks.drainTo(batch, MAX_BATCH_SIZE);
        if (replica.isImporting()) {
            batch.stream().filter(Task::awaitsImport).forEach(postponed::add);
            batch.removeIf(Task::awaitsImport);
        }
        batch.forEach(task -> task.action().accept(replica));
        if (nextTick - System.nanoTime() <= 0) {
            nextTick = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TICK_MS);
            replica.tick();
            logNewAnomalies();
        }
        applyEffects(replica, () -> batch.forEach(Task::succeed));
    }

    private void logNewAnomalies() {
        for (ReplicationAnomaly anomaly : ReplicationAnomaly.values()) {
            long count = counters.count(anomaly);
            if (count > loggedAnomalies[anomaly.ordinal()]) {
                LOG.warn("Replication: {} ({} times so far)", anomaly.description, count);
                loggedAnomalies[anomaly.ordinal()] = count;
            }
        }
    }

    /**
     * Persists the replica's pending changes, then sends its messages.
     *
     * @param onDurable runs once the changes are durable
     */
    private void applyEffects(Replica replica, Runnable onDurable) throws InterruptedException {
        beforeCommit.accept(replica);
        ReplicaEffects effects = replica.drainEffects();
        persist(effects.changes());
        onDurable.run();
        channels.send(effects.messages());
        observer.accept(replica);
    }

    /** Blocks until the changes are durable, retrying while the store is overloaded. */
    private void persist(List<Change> changes) throws InterruptedException {
        while (!changes.isEmpty()) {
            try {
                store.commitPrevalidated(changes).toCompletableFuture().join();
                return;
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof StoreException failure)
                        || failure.reason() != StoreException.Reason.OVERLOADED) {
                    throw e;
                }
                Thread.sleep(10);
            }
        }
    }

    /** Processes the queued tasks and waits for the thread to stop. */
    @Override
    public void close() {
        submit(replica -> isClosed = true);
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
