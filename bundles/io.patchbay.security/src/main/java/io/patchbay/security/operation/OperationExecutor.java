package io.patchbay.security.operation;

import static io.patchbay.security.operation.OperationRejectedException.TOO_MANY_REQUESTS;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.store.Change;
import io.patchbay.api.store.StoreException;
import io.patchbay.api.store.WriteOrigin;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordTransaction;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.record.SecurityRepository;
import io.patchbay.support.log.RateLimitedLog;
import io.patchbay.wamp.Uri;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * A serial executor for security operations, with group commit. Each operation sees the changes of
 * earlier ones. Operations queued during a commit share the next commit. Thread-safe.
 */
public final class OperationExecutor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OperationExecutor.class);
    private static final int QUEUE_CAPACITY = 10_000;
    private static final int MAX_BATCH_SIZE = 256;

    private final RateLimitedLog failureLog = new RateLimitedLog(LOG);
    private final SecurityRepository records;
    private final byte[] instanceId =
            UUID.randomUUID().toString().getBytes(StandardCharsets.US_ASCII);
    private final List<SecurityEvent.Listener> listeners = new CopyOnWriteArrayList<>();
    private final BlockingQueue<Task<?>> queue = new LinkedBlockingQueue<>(QUEUE_CAPACITY);
    private final Thread thread = new Thread(this::run, "patchbay-security-operations");

    public OperationExecutor(SecurityRepository records) {
        this.records = records;
        thread.setDaemon(true);
        thread.start();
    }

    /** An operation on the security records. */
    @FunctionalInterface
    public interface Operation<T> {
        /**
         * Writes the changes to the transaction and appends the resulting events to the list. Runs
         * again if another writer changes the records that it has read.
         *
         * @throws OperationRejectedException if the operation is rejected
         */
        T run(RecordTransaction transaction, List<SecurityEvent> events);
    }

    private record Task<T>(
            Operation<T> operation, WriteOrigin origin, CompletableFuture<T> future) {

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
                return () -> future.completeExceptionally(OperationRejectedException.of(e));
            } catch (RuntimeException e) {
                return () -> future.completeExceptionally(e);
            }
        }
    }

    /**
     * Queues an operation. The stage completes once the changes are durable and in effect, and
     * fails with {@link OperationRejectedException} if the operation is rejected.
     */
    public <T> CompletionStage<T> submit(Operation<T> operation) {
        return submit(operation, WriteOrigin.USER);
    }

    /** Submits an operation whose changes are {@link WriteOrigin#GENERATED}. */
    <T> CompletionStage<T> submitGenerated(Operation<T> operation) {
        return submit(operation, WriteOrigin.GENERATED);
    }

    private <T> CompletionStage<T> submit(Operation<T> operation, WriteOrigin origin) {
        var task = new Task<>(operation, origin, new CompletableFuture<>());
        if (!queue.offer(task)) {
            String message =
                    "the security operation queue is full (" + QUEUE_CAPACITY + " operations)";
            task.future.completeExceptionally(
                    new OperationRejectedException(TOO_MANY_REQUESTS, message));
        }
        return task.future.minimalCompletionStage();
    }

    /** An operation without a result. */
    @FunctionalInterface
    public interface VoidOperation {
        /** See {@link Operation#run}. */
        void run(RecordTransaction transaction, List<SecurityEvent> events);
    }

    public CompletionStage<Void> execute(VoidOperation operation) {
        return execute(operation, WriteOrigin.USER);
    }

    CompletionStage<Void> execute(VoidOperation operation, WriteOrigin origin) {
        Operation<Boolean> withResult =
                (transaction, events) -> {
                    operation.run(transaction, events);
                    return true;
                };
        return submit(withResult, origin).thenAccept(done -> {});
    }

    /**
     * Writes a replicated marker for a credential change so that other nodes also kill the user's
     * sessions.
     */
    void markCredentialsChanged(RecordTransaction transaction, Uri realm, String username) {
        transaction.put(RecordId.credentialChange(realm, username), instanceId);
    }

    /** Returns the users whose credentials were changed on other nodes. */
    public List<RecordId> remoteCredentialChanges(List<Change> changes) {
        return changes.stream()
                .filter(change -> change.map().equals(RecordId.CREDENTIAL_CHANGES))
                .filter(change -> change.value() != null)
                .filter(change -> !Arrays.equals(change.value(), instanceId))
                .map(RecordId::of)
                .toList();
    }

    public void addListener(SecurityEvent.Listener listener) {
        listeners.add(listener);
    }

    private void run() {
        try {
            while (true) {
                var tasks = new ArrayList<Task<?>>();
                tasks.add(queue.take());
                while (tasks.size() < MAX_BATCH_SIZE && nextHasOrigin(tasks.getFirst().origin)) {
                    tasks.add(queue.remove());
                }
                execute(tasks);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // closed
        }
    }

    private boolean nextHasOrigin(WriteOrigin origin) {
        Task<?> next = queue.peek();
        return next != null && next.origin == origin;
    }

    private void execute(List<Task<?>> tasks) {
        for (int attempt = 0; attempt < SecurityRepository.MAX_ATTEMPTS; attempt++) {
            if (tryExecute(tasks)) {
                return;
            }
        }
        StoreException failure = SecurityRepository.contentionException();
        LOG.warn("Failed to commit security changes: {}; failing the batch", failure.getMessage());
        tasks.forEach(task -> task.future.completeExceptionally(failure));
    }

    /**
     * Completes the tasks, or returns {@code false} if they read records that have changed since.
     */
    private boolean tryExecute(List<Task<?>> tasks) {
        RecordTransaction transaction = records.begin(tasks.getFirst().origin);
        var events = new ArrayList<SecurityEvent>();
        var completions = new ArrayList<Runnable>();
        tasks.forEach(task -> completions.add(task.execute(transaction, events)));
        listeners.forEach(listener -> listener.onPendingEvents(events));
        try {
            if (!records.tryCommit(transaction).toCompletableFuture().join()) {
                return false;
            }
        } catch (RuntimeException e) {
            if (e.getCause() instanceof StoreException failure) {
                String cause = String.valueOf(failure.getMessage());
                failureLog.warn(
                        "store", cause, "Failed to commit security changes", "cause", cause);
            } else {
                LOG.error("Failed to commit security changes; failing the batch", e);
            }
            tasks.forEach(task -> task.future.completeExceptionally(e));
            return true;
        } finally {
            listeners.forEach(listener -> listener.onPendingEvents(List.of()));
        }
        events.forEach(this::notifyListeners);
        completions.forEach(Runnable::run);
        return true;
    }

    private void notifyListeners(SecurityEvent event) {
        for (SecurityEvent.Listener listener : listeners) {
            try {
                listener.onEvent(event);
            } catch (RuntimeException e) {
                LOG.error(
                        "Listener failed on security event {}; the change is committed",
                        event.topic(),
                        e);
            }
        }
    }

    public RecordView records() {
        return records;
    }

    /** Returns the realm, or throws {@link OperationRejectedException} if it does not exist. */
    static RealmRecord requireRealm(RecordView records, Uri uri) {
        return records.realm(uri)
                .orElseThrow(() -> OperationRejectedException.notFound("realm", uri));
    }

    /** Stops the executor. Queued operations are not run. */
    @Override
    public void close() {
        thread.interrupt();
    }
}
