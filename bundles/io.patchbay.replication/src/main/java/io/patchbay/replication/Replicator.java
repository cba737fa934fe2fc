package io.patchbay.replication;

import io.patchbay.api.store.BackupSummary;
import io.patchbay.api.store.Change;
import io.patchbay.api.store.LocalStore;
import io.patchbay.api.store.Store;
import io.patchbay.api.store.StoreFailure;
import io.patchbay.api.store.WriteOrigin;
import io.patchbay.replication.replica.Figures;
import io.patchbay.replication.replica.Message;
import io.patchbay.replication.replica.Replica;
import io.patchbay.replication.replica.Step;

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
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Runs the replica of this node on a thread of its own: it is told what has happened meanwhile,
 * then what it wants kept is made durable in one commit, and only then others learn of it.
 */
final class Replicator implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Replicator.class);
    private static final long TICK_MS = 1000;
    private static final int AT_ONCE = 512;
    private static final long WAITING_BYTES = 64 << 20;
    private static final int CHANGE_BYTES = 200;
    private static final int PAGE_BYTES = 128 << 10;

    private final LocalStore store;
    private final MergeRules rules;
    private final Channels channels;
    private final String node;
    private final Consumer<Replica> observer;
    private final Consumer<Replica> beforeCommit;
    private final Figures figures = new Figures();
    private final Alarms alarms = new Alarms(figures);
    private final BlockingQueue<Task> tasks = new LinkedBlockingQueue<>();
    private final Queue<Task> postponed = new ArrayDeque<>();
    private final Queue<Restore> restores = new ArrayDeque<>();
    private final AtomicLong waitingBytes = new AtomicLong();
    private final Thread thread;
    private long nextTick = System.nanoTime();
    private volatile boolean isClosed;
    private @Nullable Replica replica;
    private volatile @Nullable Throwable failure;

    /** Something to tell the replica, or to have it do. */
    private record Task(Consumer<Replica> action, @Nullable CompletableFuture<Void> done) {
        /** Whether it can be done while the replica still takes over what there was. */
        boolean isUrgent() {
            return done != null;
        }
    }

    /**
     * @param isInUse whether the records of this node are in use already
     * @param beforeCommit may add changes to each step, on the replicator thread
     * @param observer is shown the replica after each step, on its thread
     */
    Replicator(
            LocalStore store,
            MergeRules rules,
            Channels channels,
            String node,
            boolean isInUse,
            Consumer<Replica> beforeCommit,
            Consumer<Replica> observer) {
        this.store = store;
        this.rules = rules;
        this.channels = channels;
        this.node = node;
        this.beforeCommit = beforeCommit;
        this.observer = observer;
        this.thread = new Thread(() -> run(isInUse), "patchbay-replication");
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    Figures figures() {
        return figures;
    }

    /** What has ended it, if that was nobody's wish. */
    Optional<Throwable> failure() {
        return Optional.ofNullable(failure);
    }

    /**
     * Does nothing if this node can keep what the message brings.
     *
     * @throws IllegalArgumentException if it cannot
     */
    void check(Message message) {
        List<Change> brought = Replica.brought(message);
        store.check(brought);
        store.check(brought.stream().map(Replica::beside).toList());
    }

    /** Tells the replica something, later and in order. */
    void tell(Consumer<Replica> action) {
        add(new Task(action, null));
    }

    private CompletableFuture<Void> ask(Consumer<Replica> action) {
        var done = new CompletableFuture<Void>();
        add(new Task(action, done));
        return done;
    }

    private void add(Task task) {
        tasks.add(task);
        if (isClosed) {
            refuseAll(); // the thread may have looked for the last time
        }
    }

    private void refuseAll() {
        var left = new ArrayList<Task>();
        tasks.drainTo(left);
        left.forEach(task -> finish(task, stopped()));
    }

    CompletionStage<Void> commit(List<Change> changes, WriteOrigin origin) {
        long bytes = weight(changes);
        if (waitingBytes.addAndGet(bytes) > Math.max(bytes, WAITING_BYTES)) {
            waitingBytes.addAndGet(-bytes);
            return CompletableFuture.failedStage(
                    new StoreFailure(
                            StoreFailure.Reason.OVERLOADED,
                            waitingBytes + " bytes wait to be written",
                            null));
        }
        CompletableFuture<Void> done = ask(replica -> replica.write(changes, origin));
        done.whenComplete((nothing, refusal) -> waitingBytes.addAndGet(-bytes));
        return done.minimalCompletionStage();
    }

    /** Makes the records of a backup those of all nodes. */
    CompletionStage<BackupSummary> restore(Path file) {
        var wanted = new Restore(file, new CompletableFuture<>());
        return ask(running -> restores.add(wanted))
                .thenCompose(taken -> wanted.done())
                .minimalCompletionStage();
    }

    private record Restore(Path file, CompletableFuture<BackupSummary> done) {}

    private void perform(Restore wanted, Replica before) throws InterruptedException {
        Replica.Memory memory = before.memory();
        var changes = new ConcurrentLinkedQueue<Change>();
        Store.Listening listening = store.listen(changes::addAll);
        BackupSummary summary;
        try {
            summary = store.restore(wanted.file()).toCompletableFuture().join();
        } catch (CompletionException e) {
            wanted.done().completeExceptionally(e.getCause());
            return;
        } finally {
            listening.close();
        }
        Replica after = replica(true);
        after.restored(memory, List.copyOf(changes));
        channels.tell(after);
        replica = after;
        // Until its changes are numbered on the disk, what others have would take their place.
        proceed(after, () -> wanted.done().complete(summary));
    }

    private static long weight(List<Change> changes) {
        long bytes = CHANGE_BYTES;
        for (Change change : changes) {
            byte[] value = change.value();
            bytes += CHANGE_BYTES + change.key().length() + (value == null ? 0 : value.length);
        }
        return bytes;
    }

    private StoreFailure stopped() {
        Throwable cause = failure;
        return new StoreFailure(
                StoreFailure.Reason.STOPPED,
                cause == null
                        ? "the store is closed"
                        : "the replication has failed: " + cause.getMessage(),
                cause);
    }

    private void run(boolean isInUse) {
        var underWay = new ArrayList<Task>();
        try {
            store.commit(List.of()).toCompletableFuture().join(); // what was begun before
            replica = replica(isInUse);
            while (!isClosed || !tasks.isEmpty()) {
                turn(replica, underWay);
                underWay.clear();
                while (!restores.isEmpty() && !replica.isAdopting()) {
                    perform(restores.element(), replica);
                    restores.remove();
                }
            }
        } catch (InterruptedException e) {
            LOG.debug("Nobody interrupts this thread", e);
        } catch (RuntimeException | Error e) {
            failure = e;
            LOG.error("Records are not shared any more, nor changed, until the next start", e);
        }
        isClosed = true;
        underWay.forEach(task -> finish(task, stopped()));
        restores.forEach(wanted -> wanted.done().completeExceptionally(stopped()));
        refuseAll();
    }

    private Replica replica(boolean isInUse) {
        return new Replica(
                new Replica.Surroundings(
                        node,
                        store.incarnation(),
                        new StoreDisk(store),
                        System::currentTimeMillis,
                        new SecureRandom(),
                        rules,
                        PAGE_BYTES,
                        figures),
                isInUse);
    }

    private void turn(Replica replica, List<Task> underWay) throws InterruptedException {
        if (replica.isAdopting()) {
            replica.adopt();
        } else if (tasks.isEmpty() && postponed.isEmpty()) {
            Task next = tasks.poll(nextTick - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (next != null) {
                underWay.add(next);
            }
        }
        underWay.addAll(postponed);
        postponed.clear();
        tasks.drainTo(underWay, AT_ONCE);
        if (replica.isAdopting()) {
            postpone(underWay);
        }
        underWay.forEach(task -> task.action().accept(replica));
        if (nextTick - System.nanoTime() <= 0) {
            nextTick = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TICK_MS);
            replica.tick();
            alarms.check();
        }
        proceed(replica, () -> underWay.forEach(task -> finish(task, null)));
    }

    /**
     * Does what the replica wants.
     *
     * @param kept is run once what has happened so far is on the disk
     */
    private void proceed(Replica replica, Runnable kept) throws InterruptedException {
        beforeCommit.accept(replica);
        Step step = replica.take();
        keep(step.changes());
        kept.run();
        channels.send(step.letters());
        observer.accept(replica);
    }

    private void postpone(List<Task> underWay) {
        underWay.removeIf(
                task -> {
                    boolean canWait = !task.isUrgent();
                    if (canWait) {
                        postponed.add(task);
                    }
                    return canWait;
                });
    }

    private static void finish(Task task, @Nullable StoreFailure failure) {
        CompletableFuture<Void> done = task.done();
        if (done != null && failure == null) {
            done.complete(null);
        } else if (done != null) {
            done.completeExceptionally(failure);
        }
    }

    /** Waits until the changes are on the disk, however busy that is. */
    private void keep(List<Change> changes) throws InterruptedException {
        while (!changes.isEmpty()) {
            try {
                store.apply(changes).toCompletableFuture().join();
                return;
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof StoreFailure failure)
                        || failure.reason() != StoreFailure.Reason.OVERLOADED) {
                    throw e;
                }
                Thread.sleep(10);
            }
        }
    }

    /** Does what was asked for before, and ends. */
    @Override
    public void close() {
        tell(replica -> isClosed = true);
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
