package io.patchbay.store.replication;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.spi.store.BackupSummary;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.LocalStore;
import io.patchbay.spi.store.StoreException;
import io.patchbay.spi.store.WriteOrigin;
import io.patchbay.store.replication.replica.DisseminationSettings;
import io.patchbay.store.replication.replica.RecordConflict;
import io.patchbay.store.replication.replica.Replica;
import io.patchbay.store.replication.replica.ReplicaCounters;
import io.patchbay.store.replication.replica.ReplicaEffects;
import io.patchbay.store.replication.replica.ReplicationAnomaly;
import io.patchbay.store.replication.replica.ReplicationMessage;
import io.patchbay.store.replication.replica.ReplicationMessage.Announcement;
import io.patchbay.support.concurrent.Threads;
import io.patchbay.support.log.RateLimitedLog;
import io.patchbay.support.memory.MemoryPolicy;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs the local replica on a dedicated thread. Each iteration applies a batch of tasks, persists
 * the resulting changes in one commit, and only then sends messages to peers.
 *
 * <p>While the disk cannot be written, local commits fail, but changes from peers are still applied
 * in memory, so that revocations take effect. They are not confirmed to the peers until they are
 * stored.
 */
final class Replicator implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Replicator.class);
    private static final RateLimitedLog LIMITED_LOG = new RateLimitedLog(LOG, 3, 100);
    private static final long TICK_MS = 1000;
    private static final int MAX_BATCH_SIZE = 512;
    private static final int MAX_STALLED_SECONDS = 60;
    private static final int CHANGE_OVERHEAD_BYTES = 200;
    private static final int PAGE_BYTES = 128 << 10;

    private final LocalStore store;
    private final MergeRuleRegistry rules;
    private final ReplicationChannels channels;
    private final ReplicationGossip gossip;
    private final DisseminationSettings dissemination;
    private final String node;
    private final Observer observer;
    private final ReplicaCounters counters = new ReplicaCounters();
    private final long[] loggedAnomalies = new long[ReplicationAnomaly.values().length];
    private final BlockingQueue<Task> tasks = new LinkedBlockingQueue<>();
    private final Queue<Task> postponed = new ArrayDeque<>();
    private final Queue<RestoreRequest> restores = new ArrayDeque<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final Thread thread = Threads.create("patchbay-replication", this::run);
    private long loggedConflicts;
    private boolean isInUse;
    private long nextTick = System.nanoTime();
    private volatile boolean isClosed;
    private @Nullable Replica replica;
    private volatile @Nullable Throwable failure;

    /** Receives the events of the replicator, on its thread. */
    interface Observer {
        /** May add changes to the current step. */
        void beforeCommit(Replica replica);

        void afterStep(Replica replica);

        /** Called if changes from peers can no longer be applied. */
        void onFatalError(String reason);
    }

    private enum TaskType {
        /** A local change, which fails if it cannot be made durable. */
        WRITE,
        /** A received message, which the protocol recovers if it is lost. */
        MESSAGE,
        /** An idempotent action, which is repeated if its step is discarded. */
        CONTROL
    }

    /**
     * An action on the replica, with an optional future that completes once its changes are
     * durable.
     */
    private record Task(
            TaskType type, Consumer<Replica> action, @Nullable CompletableFuture<Void> done) {
        boolean isWrite() {
            return type == TaskType.WRITE;
        }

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

    Replicator(
            LocalStore store,
            MergeRuleRegistry rules,
            ReplicationChannels channels,
            ReplicationGossip gossip,
            DisseminationSettings dissemination,
            String node,
            Observer observer) {
        this.store = store;
        this.rules = rules;
        this.channels = channels;
        this.gossip = gossip;
        this.dissemination = dissemination;
        this.node = node;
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

    /** Queues an idempotent action on the replica. Actions run in submission order. */
    void submit(Consumer<Replica> action) {
        add(new Task(TaskType.CONTROL, action, null));
    }

    /** Queues the handling of a received message, followed by the release of its buffer space. */
    void submitMessage(Consumer<Replica> handler, Runnable release) {
        add(new Task(TaskType.MESSAGE, handler.andThen(replica -> release.run()), null));
    }

    /** Returns up to {@code limit} records whose concurrent versions differ. */
    CompletionStage<List<RecordConflict>> conflicts(int limit) {
        return query(replica -> replica.conflicts(limit));
    }

    /** Queues an idempotent action, and returns its result. */
    <T> CompletionStage<T> query(Function<Replica, T> action) {
        var result = new AtomicReference<T>();
        var done = new CompletableFuture<Void>();
        add(new Task(TaskType.CONTROL, replica -> result.set(action.apply(replica)), done));
        return done.thenApply(ignored -> Objects.requireNonNull(result.get()));
    }

    /** Queues a local change. The future completes once it is durable. */
    CompletableFuture<Void> submitAndCommit(Consumer<Replica> action) {
        var done = new CompletableFuture<Void>();
        add(new Task(TaskType.WRITE, action, done));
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
        if (queuedBytes.addAndGet(bytes)
                > Math.max(bytes, MemoryPolicy.REPLICATION_WRITE_QUEUE.bytes())) {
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
        after.inheritMembership(before);
        channels.registerWith(after);
        replica = after;
        // Report success only after the new versions are durable; until then, peers would
        // overwrite the restored records.
        applyEffects(after, false, () -> completeRestore(request, summary));
    }

    private void completeRestore(RestoreRequest request, BackupSummary summary) {
        store.failure()
                .ifPresentOrElse(
                        request.done()::completeExceptionally,
                        () -> request.done().complete(summary));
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
            persist(List.of(), false); // awaits earlier commits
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
                    "Store replication stopped after an unexpected error; this node must be restarted",
                    e);
            observer.onFatalError(
                    "store replication failed, so this node would miss revocations: " + e);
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
                        counters,
                        dissemination),
                isInUse);
    }

    private void runIteration(Replica replica, List<Task> batch) throws InterruptedException {
        if (replica.isImporting()) {
            replica.importBatch();
        } else if (tasks.isEmpty() && postponed.isEmpty()) {
            long untilAnnouncement =
                    TimeUnit.MILLISECONDS.toNanos(replica.millisUntilAnnouncement());
            long timeout = Math.min(nextTick - System.nanoTime(), untilAnnouncement);
            Task next = tasks.poll(timeout, TimeUnit.NANOSECONDS);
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
        store.failure().ifPresent(cause -> failWrites(batch, cause));
        if (replica.hasResigned()) {
            failWrites(
                    batch,
                    new StoreException(
                            StoreException.Reason.STOPPED, "this node was decommissioned", null));
        }
        batch.forEach(task -> task.action().accept(replica));
        if (nextTick - System.nanoTime() <= 0) {
            nextTick = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TICK_MS);
            replica.tick();
            logNewAnomalies();
            logNewConflicts(replica);
        }
        boolean hasWrites = batch.stream().anyMatch(Task::isWrite);
        try {
            applyEffects(replica, hasWrites, () -> batch.forEach(Task::succeed));
        } catch (StoreException e) {
            if (!hasWrites) {
                throw e;
            }
            discardStep(replica, batch, e);
        }
    }

    private static void failWrites(List<Task> batch, StoreException cause) {
        batch.stream().filter(Task::isWrite).forEach(task -> task.fail(cause));
        batch.removeIf(Task::isWrite);
    }

    /**
     * Reloads the replica after its changes could not be stored. It then exchanges a status with
     * each peer, and pulls the remote changes of the discarded step again.
     */
    private void discardStep(Replica failed, List<Task> batch, StoreException cause) {
        failWrites(batch, cause);
        restores.forEach(request -> request.done().completeExceptionally(cause));
        restores.clear();
        batch.stream().filter(task -> task.type() == TaskType.CONTROL).forEach(postponed::add);
        Replica reloaded = createReplica(isInUse);
        reloaded.inheritMembership(failed);
        postponed.add(new Task(TaskType.CONTROL, channels::registerWith, null));
        replica = reloaded;
    }

    private void logNewConflicts(Replica replica) {
        List<RecordConflict> conflicts = replica.drainNewConflicts();
        for (RecordConflict conflict : conflicts) {
            LIMITED_LOG
                    .atWarn(conflict.map() + conflict.key())
                    .log(
                            "Replication conflict in {} on key {}: {}",
                            conflict.map(),
                            conflict.key().replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", "/"),
                            conflict.versions());
        }
        long total = counters.conflicts.sum();
        if (total - loggedConflicts > conflicts.size()) {
            LOG.warn(
                    "Replication conflict in {} more records; 'patchbay cluster conflicts' lists them",
                    total - loggedConflicts - conflicts.size());
        }
        loggedConflicts = total;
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
     * @param requiresDurability whether to fail if the disk cannot be written, instead of keeping
     *     the changes in memory
     * @param onCommitted runs once the changes are committed
     * @throws StoreException if the changes were not committed
     */
    private void applyEffects(Replica replica, boolean requiresDurability, Runnable onCommitted)
            throws InterruptedException {
        observer.beforeCommit(replica);
        ReplicaEffects effects = replica.drainEffects();
        if (!effects.changes().isEmpty()) {
            persist(effects.changes(), requiresDurability);
        }
        onCommitted.run();
        // Only the commit shows whether the state that the messages describe has reached the disk.
        channels.send(
                store.failure().isEmpty()
                        ? effects.messages()
                        : replica.protocol().withoutConfirmations(effects.messages()));
        effects.announcement().ifPresent(announcement -> announce(replica, announcement));
        observer.afterStep(replica);
    }

    private void announce(Replica replica, Announcement announcement) {
        if (gossip.spread(announcement)) {
            counters.announced.increment();
        } else {
            replica.retryAnnouncement(announcement);
        }
    }

    /** Blocks until the changes are committed, retrying while the store is overloaded. */
    private void persist(List<Change> changes, boolean requiresDurability)
            throws InterruptedException {
        while (true) {
            try {
                awaitCommit(
                        requiresDurability
                                ? store.commitPrevalidated(changes)
                                : store.commitOrRetain(changes));
                return;
            } catch (StoreException e) {
                if (e.reason() != StoreException.Reason.OVERLOADED) {
                    throw e;
                }
                Thread.sleep(10);
            }
        }
    }

    /**
     * Waits in steps of a second, so that a pause of the whole process is not taken for a stall.
     */
    private void awaitCommit(CompletionStage<Void> commit) throws InterruptedException {
        CompletableFuture<Void> done = commit.toCompletableFuture();
        for (int seconds = 1; ; seconds++) {
            try {
                done.get(1, TimeUnit.SECONDS);
                return;
            } catch (ExecutionException e) {
                throw e.getCause() instanceof StoreException cause
                        ? cause
                        : new CompletionException(e.getCause());
            } catch (TimeoutException e) {
                if (seconds % MAX_STALLED_SECONDS == 0 && channels.size() > 0) {
                    observer.onFatalError(
                            "a write to the store has not completed in "
                                    + seconds
                                    + " s, so this node would miss revocations");
                }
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
