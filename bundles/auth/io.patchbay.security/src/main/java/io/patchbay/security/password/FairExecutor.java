package io.patchbay.security.password;

import io.patchbay.api.session.WampException;
import io.patchbay.support.concurrent.FairQueue;
import io.patchbay.support.concurrent.Threads;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/** A bounded thread pool that realms share fairly. Idle threads terminate. Thread-safe. */
public final class FairExecutor {
    private static final int KEEP_ALIVE_S = 10;

    private final LongAdder overloaded = new LongAdder();
    private final FairQueue<Task<?>> queue;

    /** Has one call of {@link #runNext} for each queued task. */
    private final ThreadPoolExecutor workers;

    private record Task<T>(Uri realm, Supplier<T> work, CompletableFuture<T> result) {
        @SuppressWarnings("FutureReturnValueIgnored") // the submitter has the result
        void run() {
            result.completeAsync(work, Runnable::run);
        }
    }

    public FairExecutor(String name, int threads, int queueCapacity) {
        queue = new FairQueue<>(queueCapacity);
        workers =
                new ThreadPoolExecutor(
                        threads,
                        threads,
                        KEEP_ALIVE_S,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        Threads.factory(name));
        workers.allowCoreThreadTimeOut(true);
    }

    /**
     * Runs a task, or fails with {@link WampException} if the realm's share of the queue is full.
     */
    public <T> CompletionStage<T> submit(Uri realm, Supplier<T> work) {
        var task = new Task<>(realm, work, new CompletableFuture<T>());
        for (Task<?> rejected : enqueue(realm, task)) {
            overloaded.increment();
            rejected.result.completeExceptionally(
                    new WampException(WampError.UNAVAILABLE, Payload.EMPTY));
        }
        return task.result;
    }

    /** Returns the tasks that have lost their place in the queue, of which there is at most one. */
    private synchronized List<Task<?>> enqueue(Uri realm, Task<?> task) {
        List<Task<?>> rejected =
                workers.isShutdown() ? List.of(task) : queue.add(realm, "", 1, task);
        if (rejected.isEmpty()) {
            workers.execute(this::runNext);
        }
        return rejected;
    }

    private void runNext() {
        Task<?> task = Objects.requireNonNull(queue.poll());
        queue.runCharged(task.realm, task::run);
    }

    long rejectedCount() {
        return overloaded.sum();
    }

    int queueSize() {
        return queue.size();
    }

    /** Rejects new tasks. Running and queued tasks still complete. */
    synchronized void shutdown() {
        workers.shutdown();
    }
}
