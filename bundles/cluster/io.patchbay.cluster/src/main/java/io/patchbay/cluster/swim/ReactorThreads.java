package io.patchbay.cluster.swim;

import reactor.core.scheduler.Schedulers;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Ends the threads of the embedded Reactor library when this bundle stops. Its shared schedulers
 * never end by themselves, and ScaleCube's end only after a shutdown that needs this bundle's
 * classes. Thread-safe.
 */
public final class ReactorThreads {
    private static final Set<ExecutorService> EXECUTORS =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private ReactorThreads() {}

    /** Records the executors that Reactor creates from now on. Idempotent. */
    static void track() {
        Schedulers.addExecutorServiceDecorator(
                ReactorThreads.class.getName(),
                (scheduler, executor) -> {
                    EXECUTORS.add(executor);
                    return executor;
                });
    }

    /** Stops all recorded executors. Does not load Reactor if there are none. */
    public static void shutDown() {
        List<ExecutorService> executors;
        synchronized (EXECUTORS) {
            executors = List.copyOf(EXECUTORS);
            EXECUTORS.clear();
        }
        executors.forEach(ReactorThreads::awaitQueuedTasks);
        executors.forEach(ExecutorService::shutdownNow);
        executors.forEach(ReactorThreads::awaitTermination);
        if (!executors.isEmpty()) {
            Schedulers.shutdownNow(); // a restarted bundle then creates new shared schedulers
        }
    }

    /**
     * Waits for a running task, which could no longer load classes after the bundle has stopped.
     */
    private static void awaitTermination(ExecutorService executor) {
        try {
            executor.awaitTermination(1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Lets ScaleCube begin its shutdown, which would otherwise fail with a logged error. */
    private static void awaitQueuedTasks(ExecutorService executor) {
        try {
            executor.submit(() -> {}).get(1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RejectedExecutionException
                | CancellationException
                | ExecutionException
                | TimeoutException e) {
            // It has already stopped, or is stopped next.
        }
    }
}
