package io.patchbay.management.wamp;

import static io.patchbay.api.management.ManagementError.TOO_MANY_REQUESTS;
import static io.patchbay.api.management.ManagementError.exception;
import static io.patchbay.wamp.WampError.UNAVAILABLE;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.support.concurrent.FairQueue;
import io.patchbay.support.concurrent.LoopWatchdog;
import io.patchbay.support.concurrent.Threads;
import io.patchbay.wamp.Uri;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The single-threaded executor of the management API. Realms and their clients take turns, and the
 * queue is bounded in bytes; see {@link FairQueue}. Thread-safe.
 */
final class ManagementExecutor implements ManagementDispatcher.Worker, AutoCloseable {
    private static final long CAPACITY_BYTES = 8 << 20;

    /** Added to the size of each call, which limits the queue to about 2,000 small ones. */
    private static final int CALL_BYTES = 4096;

    private final FairQueue<Task> queue = new FairQueue<>(CAPACITY_BYTES);
    private final Thread thread = Threads.create("patchbay-management", this::run);
    private final ListenerRegistration watch;

    private record Task(Uri realm, Runnable work, CompletableFuture<Void> done) {
        Task(Uri realm, Runnable work) {
            this(realm, work, new CompletableFuture<>());
        }

        @SuppressWarnings("FutureReturnValueIgnored") // the submitter has the future
        void run() {
            done.completeAsync(
                    () -> {
                        work.run();
                        return null;
                    },
                    Runnable::run);
        }
    }

    ManagementExecutor() {
        thread.start();
        // A probe has no weight, so it is never dropped.
        watch =
                LoopWatchdog.watch(
                        probe ->
                                queue.add(
                                        RealmDirectory.MASTER,
                                        this,
                                        0,
                                        new Task(RealmDirectory.MASTER, probe)));
    }

    @Override
    public CompletionStage<Void> submit(Uri realm, Object client, long bytes, Runnable work) {
        var task = new Task(realm, work);
        queue.add(realm, client, CALL_BYTES + bytes, task).forEach(this::reject);
        return task.done;
    }

    private void reject(Task task) {
        task.done.completeExceptionally(
                queue.isClosed()
                        ? exception(UNAVAILABLE, "the management API has stopped")
                        : exception(TOO_MANY_REQUESTS, "too many management calls are queued"));
    }

    private void run() {
        while (!queue.isClosed()) {
            try {
                Task task = queue.take();
                queue.runCharged(task.realm, task::run);
            } catch (InterruptedException e) {
                // Either close() or a procedure has interrupted the thread.
            }
        }
    }

    /** Stops the thread and fails queued and later tasks. */
    @Override
    public void close() {
        queue.close().forEach(this::reject);
        watch.close();
        thread.interrupt();
    }
}
