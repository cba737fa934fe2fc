package io.patchbay.support.concurrent;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.support.plugin.PluginGuard;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * An event loop with its own daemon thread, which starts with the first task. It serves no sockets,
 * so its owner decides whether tasks may block. Thread-safe.
 */
public final class DedicatedEventLoop implements EventLoopExecutor {
    private static final Logger LOG = LoggerFactory.getLogger(DedicatedEventLoop.class);

    private final ScheduledThreadPoolExecutor executor;
    private volatile @Nullable Thread thread;

    public DedicatedEventLoop(String name) {
        executor = new ScheduledThreadPoolExecutor(1, task -> newThread(name, task));
        executor.setRejectedExecutionHandler((task, pool) -> {});
        executor.setRemoveOnCancelPolicy(true);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    private Thread newThread(String name, Runnable task) {
        Thread created = Threads.create(name, task);
        thread = created;
        return created;
    }

    @Override
    public void execute(Runnable task) {
        executor.execute(guarded(task));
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
        var future = executor.schedule(guarded(task), delay.toNanos(), TimeUnit.NANOSECONDS);
        return () -> future.cancel(false);
    }

    /** Wraps a task to log exceptions, which the executor would otherwise swallow. */
    private static Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                String loop = Thread.currentThread().getName();
                PluginGuard.logFailure(
                        LOG, "Uncaught exception in a task on event loop " + loop, null, e);
            }
        };
    }

    /** Runs the queued tasks, discards delayed ones and stops the thread. */
    public void stop() {
        executor.shutdown();
    }

    /** Calls {@link #stop} and blocks for up to five seconds until the queued tasks have run. */
    public void stopAndAwait() {
        stop();
        try {
            if (!executor.awaitTermination(5, TimeUnit.SECONDS)) {
                LOG.warn(
                        "Timed out stopping thread {} with {} tasks left",
                        thread,
                        executor.getQueue().size());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
