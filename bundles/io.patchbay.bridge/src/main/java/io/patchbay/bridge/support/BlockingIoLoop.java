package io.patchbay.bridge.support;

import io.patchbay.api.transport.EventLoopExecutor;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A single-threaded executor whose tasks may block on disk I/O. The thread starts with the first
 * task.
 */
public final class BlockingIoLoop implements EventLoopExecutor, AutoCloseable {
    private static final long SHUTDOWN_TIMEOUT_S = 5;

    private final ScheduledThreadPoolExecutor executor;
    private volatile @Nullable Thread thread;

    public BlockingIoLoop(String name) {
        executor = new ScheduledThreadPoolExecutor(1, task -> newThread(name, task));
        executor.setRejectedExecutionHandler((task, pool) -> {});
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    private Thread newThread(String name, Runnable task) {
        Thread created = Thread.ofPlatform().name(name).daemon().unstarted(task);
        thread = created;
        return created;
    }

    @Override
    public void execute(Runnable task) {
        executor.execute(task);
    }

    @Override
    public boolean inLoop() {
        return Thread.currentThread() == thread;
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public Timer schedule(Runnable task, Duration delay) {
        Future<?> scheduled = executor.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        return () -> scheduled.cancel(false);
    }

    /** Discards delayed tasks and waits up to five seconds for the others to finish. */
    @Override
    public void close() {
        executor.shutdown();
        try {
            executor.awaitTermination(SHUTDOWN_TIMEOUT_S, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
