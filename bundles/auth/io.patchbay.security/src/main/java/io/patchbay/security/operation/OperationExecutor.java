package io.patchbay.security.operation;

import static io.patchbay.api.management.ManagementError.TOO_MANY_REQUESTS;
import static io.patchbay.wamp.WampError.UNAVAILABLE;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.session.WampException;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.repository.RecordTransaction;
import io.patchbay.security.repository.SecurityRepository;
import io.patchbay.spi.store.Store;
import io.patchbay.spi.store.StoreException;
import io.patchbay.spi.store.WriteOrigin;
import io.patchbay.support.concurrent.FairQueue;
import io.patchbay.support.concurrent.Threads;
import io.patchbay.support.log.RateLimitedLog;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A serial executor for security operations, with group commit. Each operation sees the changes of
 * earlier ones. Operations queued during a commit share the next commit. Requesters take turns (see
 * {@link FairQueue}), so only the operations of the same {@link Requester} keep their order.
 * Thread-safe.
 */
public final class OperationExecutor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OperationExecutor.class);
    private static final int QUEUE_CAPACITY = 10_000;
    private static final int MAX_BATCH_SIZE = 256;

    /** Ends a batch early, so that a requester's turn is not delayed by many slow operations. */
    private static final long MAX_BATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final Requester ROUTER = new Requester(RealmRecord.MASTER, "the router");
    private static final ThreadLocal<Uri> CALLER_REALM = new ThreadLocal<>();

    private final RateLimitedLog failureLog = new RateLimitedLog(LOG);
    private final SecurityRepository records;
    private final List<SecurityEvent.Listener> listeners = new CopyOnWriteArrayList<>();
    private static final String PARTIAL =
            "the revocation was applied only in part: what this node had is removed, but the realm's record quota is too full to also remove what other nodes may have; free some of it and repeat the request";

    private final FairQueue<Task<?>> queue = new FairQueue<>(QUEUE_CAPACITY);
    private final Thread thread = Threads.create("patchbay-security-operations", this::run);

    /** A task that was dequeued for a batch of another origin. Confined to the thread. */
    private @Nullable Task<?> postponed;

    public OperationExecutor(SecurityRepository records) {
        this.records = records;
        thread.start();
    }

    /** The party whose share of the queue an operation uses, such as a user of a realm. */
    public record Requester(Uri realm, String name) {
        /**
         * Returns the administrators of the realm whose management call runs on this thread, or
         * else those of the given realm.
         */
        public static Requester administratorsOf(Uri realm) {
            return new Requester(Objects.requireNonNullElse(CALLER_REALM.get(), realm), "");
        }

        private static Requester current() {
            Uri callerRealm = CALLER_REALM.get();
            return callerRealm == null ? ROUTER : administratorsOf(callerRealm);
        }
    }

    /**
     * Runs the handler of a management call. Operations that it submits on this thread without a
     * requester are queued for the caller's realm, whichever realm they change.
     */
    public static <T> T onBehalfOf(Uri callerRealm, Supplier<T> handler) {
        CALLER_REALM.set(callerRealm);
        try {
            return handler.get();
        } finally {
            CALLER_REALM.remove();
        }
    }

    /** An operation on the security records. */
    @FunctionalInterface
    public interface Operation<T> {
        /**
         * Writes the changes to the transaction and appends the resulting events to the list. Runs
         * again if another writer changes the records that it has read.
         *
         * @throws WampException if the operation is rejected
         */
        T run(RecordTransaction transaction, List<SecurityEvent> events);
    }

    private record Task<T>(
            Uri realm, Operation<T> operation, WriteOrigin origin, CompletableFuture<T> future) {

        /**
         * Runs the operation in a nested transaction and returns the completion to run after the
         * commit.
         */
        Runnable execute(RecordTransaction batch, List<SecurityEvent> events) {
            var taskEvents = new ArrayList<SecurityEvent>();
            try {
                T result = batch.runNested(transaction -> operation.run(transaction, taskEvents));
                events.addAll(taskEvents);
                return () -> future.complete(result);
            } catch (ConfigException e) {
                return () -> future.completeExceptionally(Rejections.of(e));
            } catch (RuntimeException e) {
                return () -> future.completeExceptionally(e);
            }
        }
    }

    /**
     * Queues an operation. The stage completes once the changes are durable and in effect, and
     * fails with {@link WampException} if the operation is rejected.
     */
    public <T> CompletionStage<T> submit(Operation<T> operation) {
        return submit(Requester.current(), operation);
    }

    /**
     * Like {@link #submit(Operation)}, for work that does not run {@link #onBehalfOf} its
     * requester.
     */
    public <T> CompletionStage<T> submit(Requester requester, Operation<T> operation) {
        return submit(requester, operation, WriteOrigin.USER);
    }

    /** Submits an operation whose changes are {@link WriteOrigin#GENERATED}. */
    <T> CompletionStage<T> submitGenerated(Operation<T> operation) {
        return submit(Requester.current(), operation, WriteOrigin.GENERATED);
    }

    private <T> CompletionStage<T> submit(
            Requester requester, Operation<T> operation, WriteOrigin origin) {
        var task = new Task<>(requester.realm(), operation, origin, new CompletableFuture<>());
        queue.add(requester.realm(), requester.name(), 1, task).forEach(this::reject);
        return task.future.minimalCompletionStage();
    }

    private void reject(Task<?> task) {
        String full = "the security operation queue is full (" + QUEUE_CAPACITY + " operations)";
        task.future.completeExceptionally(
                queue.isClosed()
                        ? ManagementError.exception(UNAVAILABLE, "the security bundle has stopped")
                        : ManagementError.exception(TOO_MANY_REQUESTS, full));
    }

    /** An operation without a result. */
    @FunctionalInterface
    public interface VoidOperation {
        /** See {@link Operation#run}. */
        void run(RecordTransaction transaction, List<SecurityEvent> events);
    }

    public CompletionStage<Void> execute(VoidOperation operation) {
        return execute(Requester.current(), operation);
    }

    public CompletionStage<Void> execute(Requester requester, VoidOperation operation) {
        return execute(requester, operation, WriteOrigin.USER);
    }

    /** Submits an operation whose removals are a {@link WriteOrigin#CLEANUP}. */
    public CompletionStage<Void> executeCleanup(VoidOperation operation) {
        return execute(Requester.current(), operation, WriteOrigin.CLEANUP);
    }

    CompletionStage<Void> execute(
            Requester requester, VoidOperation operation, WriteOrigin origin) {
        Operation<Boolean> withResult =
                (transaction, events) -> {
                    operation.run(transaction, events);
                    return true;
                };
        return submit(requester, withResult, origin).thenAccept(done -> {});
    }

    public void addListener(SecurityEvent.Listener listener) {
        listeners.add(listener);
    }

    private void run() {
        try {
            while (true) {
                var tasks = new ArrayList<Task<?>>();
                tasks.add(postponed == null ? queue.take() : postponed);
                postponed = null;
                execute(tasks, true);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // closed
        }
    }

    /** Adds the next queued task to a batch, unless the batch is complete. */
    private void extend(List<Task<?>> tasks, long startNanos) {
        boolean hasRoom =
                tasks.size() < MAX_BATCH_SIZE && System.nanoTime() - startNanos < MAX_BATCH_NANOS;
        Task<?> next = hasRoom ? queue.poll() : null;
        if (next != null && next.origin == tasks.getFirst().origin) {
            tasks.add(next);
        } else {
            postponed = next;
        }
    }

    private void execute(List<Task<?>> tasks, boolean isExtensible) {
        for (int attempt = 0; attempt < SecurityRepository.MAX_ATTEMPTS; attempt++) {
            if (tryExecute(tasks, isExtensible && attempt == 0)) {
                return;
            }
        }
        StoreException failure = SecurityRepository.contentionException();
        logFailure(failure);
        tasks.forEach(task -> task.future.completeExceptionally(failure));
    }

    /**
     * Completes the tasks, or returns {@code false} if they read records that have changed since.
     */
    private boolean tryExecute(List<Task<?>> tasks, boolean isExtensible) {
        long startNanos = System.nanoTime();
        RecordTransaction transaction = records.begin(tasks.getFirst().origin);
        var events = new ArrayList<SecurityEvent>();
        var completions = new ArrayList<Runnable>();
        for (int i = 0; i < tasks.size(); i++) {
            Task<?> task = tasks.get(i);
            queue.runCharged(task.realm, () -> completions.add(task.execute(transaction, events)));
            if (isExtensible) {
                extend(tasks, startNanos);
            }
        }
        listeners.forEach(listener -> listener.onPendingEvents(events));
        try {
            if (!tryCommit(transaction, tasks.size() == 1)) {
                return false;
            }
        } catch (RuntimeException e) {
            fail(tasks, e);
            return true;
        } finally {
            listeners.forEach(listener -> listener.onPendingEvents(List.of()));
        }
        events.forEach(this::notifyListeners);
        if (transaction.isPartial()) {
            tasks.getFirst()
                    .future
                    .completeExceptionally(
                            ManagementError.exception(WampException.QUOTA_EXCEEDED, PARTIAL));
        }
        completions.forEach(Runnable::run);
        return true;
    }

    /** Shrinks only a single operation, because the others of a batch may fit as they are. */
    private boolean tryCommit(RecordTransaction transaction, boolean mayShrink) {
        try {
            return records.tryCommit(transaction).toCompletableFuture().join();
        } catch (RuntimeException e) {
            if (mayShrink && isOverQuota(e) && transaction.shrink()) {
                return tryCommit(transaction, false);
            }
            throw e;
        }
    }

    private static boolean isOverQuota(RuntimeException failure) {
        return failure.getCause() instanceof StoreException e
                && e.reason() == StoreException.Reason.QUOTA_EXCEEDED;
    }

    private void fail(List<Task<?>> tasks, RuntimeException failure) {
        if (isOverQuota(failure) && tasks.size() > 1) {
            // One realm's quota must not fail the other operations of the batch.
            tasks.forEach(task -> execute(List.of(task), false));
        } else {
            logFailure(failure);
            tasks.forEach(task -> task.future.completeExceptionally(failure));
        }
    }

    private void logFailure(RuntimeException failure) {
        if (WampException.unwrap(failure) instanceof StoreException e) {
            String cause = String.valueOf(e.getMessage());
            failureLog.warn("store", cause, "Failed to commit security changes", "cause", cause);
        } else {
            PluginGuard.logFailure(
                    LOG, "Failed to commit security changes; failing the batch", null, failure);
        }
    }

    private void notifyListeners(SecurityEvent event) {
        for (SecurityEvent.Listener listener : listeners) {
            try {
                listener.onEvent(event);
            } catch (RuntimeException e) {
                PluginGuard.logFailure(
                        LOG,
                        "Listener failed on security event "
                                + event.topic()
                                + "; the change is committed",
                        null,
                        e);
            }
        }
    }

    public RecordView records() {
        return records;
    }

    public Store store() {
        return records.store();
    }

    /** Returns the realm, or throws {@link WampException} if it does not exist. */
    static RealmRecord requireRealm(RecordView records, Uri uri) {
        return records.realm(uri).orElseThrow(() -> Rejections.notFound("realm", uri));
    }

    /** Stops the executor. Queued and later operations fail. */
    @Override
    public void close() {
        thread.interrupt();
        queue.close().forEach(this::reject);
    }
}
