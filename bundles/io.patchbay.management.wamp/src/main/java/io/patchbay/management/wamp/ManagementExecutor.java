package io.patchbay.management.wamp;

import io.patchbay.support.concurrent.DedicatedEventLoop;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The single-threaded executor of the management API. Its thread starts with the first call.
 * Thread-safe.
 */
final class ManagementExecutor implements Executor, AutoCloseable {
    private static final int QUEUE_CAPACITY = 1000;

    private final ThreadPoolExecutor executor =
            new ThreadPoolExecutor(
                    1,
                    1,
                    0,
                    TimeUnit.SECONDS,
                    new ArrayBlockingQueue<>(QUEUE_CAPACITY),
                    DedicatedEventLoop.daemonThreads("patchbay-management"));

    /**
     * @throws RejectedExecutionException if the queue is full
     */
    @Override
    public void execute(Runnable task) {
        executor.execute(task);
    }

    /** Stops the thread and discards queued tasks. */
    @Override
    public void close() {
        executor.shutdownNow();
    }
}
