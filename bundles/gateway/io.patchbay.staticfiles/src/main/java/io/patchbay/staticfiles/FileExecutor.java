package io.patchbay.staticfiles;

import io.patchbay.support.concurrent.Threads;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs blocking file operations off the event loops. Each response has at most one queued task, so
 * rejecting new requests while {@link #isOverloaded} bounds the queue. Thread-safe.
 */
final class FileExecutor implements Executor, AutoCloseable {
    private static final int THREADS = 4;
    private static final int MAX_QUEUED_TASKS = 4096;

    private final ThreadPoolExecutor pool =
            new ThreadPoolExecutor(
                    THREADS,
                    THREADS,
                    30,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    Threads.factory("patchbay-static"));

    FileExecutor() {
        pool.allowCoreThreadTimeOut(true);
    }

    boolean isOverloaded() {
        return pool.getQueue().size() >= MAX_QUEUED_TASKS;
    }

    @Override
    public void execute(Runnable task) {
        pool.execute(task);
    }

    @Override
    public void close() {
        pool.shutdown();
    }
}
