package io.patchbay.bridge.support;

import io.patchbay.support.concurrent.Threads;

import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads that all mappings share. A task never waits for another to end, so one that hangs
 * delays no other. Idle threads end, so nothing needs to be shut down. Thread-safe.
 *
 * <p>Virtual threads would not contain a hang: file I/O occupies their carrier, and on Java 21 so
 * does a connector that blocks in a {@code synchronized} method.
 */
public final class BridgeThreads {
    private static final String IDLE_NAME = "bridge-idle";
    private static final long KEEP_ALIVE_MILLIS = 500;
    private static final long RETRY_NANOS = 100_000_000;

    /** Threads are replaced after this time, because their thread-locals can retain a plug-in. */
    private static final long POOL_LIFETIME_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final ScheduledThreadPoolExecutor TIMER = newTimer();
    private static volatile Pool pool = newPool();

    private record Pool(ThreadPoolExecutor executor, long createdNanos) {}

    private BridgeThreads() {}

    /**
     * Runs a task, which may block, on a thread that has the given name meanwhile. The timer starts
     * any new thread, because one publication on an event loop can wake hundreds of mappings.
     */
    public static void execute(String name, Runnable task) {
        Runnable named = named(name, task);
        if (!executor().getQueue().offer(named)) {
            TIMER.execute(() -> start(named));
        }
    }

    /**
     * Like {@link #execute}, but the caller starts any new thread, so the task is not behind
     * others.
     */
    static void executeNow(String name, Runnable task) {
        start(named(name, task));
    }

    private static void start(Runnable task) {
        try {
            executor().execute(task);
        } catch (OutOfMemoryError e) {
            // The process has reached its limit of threads, which the JVM logs.
            schedule(() -> start(task), RETRY_NANOS);
        }
    }

    private static ThreadPoolExecutor executor() {
        if (System.nanoTime() - pool.createdNanos > POOL_LIFETIME_NANOS) {
            pool = newPool();
        }
        return pool.executor;
    }

    private static Runnable named(String name, Runnable task) {
        return () -> {
            Thread thread = Thread.currentThread();
            thread.setName(name);
            task.run();
            thread.setName(IDLE_NAME);
            thread.setContextClassLoader(ClassLoader.getSystemClassLoader());
        };
    }

    /** Runs a task, which must not block, after a delay. */
    static Future<?> schedule(Runnable task, long delayNanos) {
        return TIMER.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    }

    private static Pool newPool() {
        return new Pool(
                new ThreadPoolExecutor(
                        0,
                        Integer.MAX_VALUE,
                        KEEP_ALIVE_MILLIS,
                        TimeUnit.MILLISECONDS,
                        new SynchronousQueue<>(),
                        Threads.factory(IDLE_NAME)),
                System.nanoTime());
    }

    private static ScheduledThreadPoolExecutor newTimer() {
        var timer = new ScheduledThreadPoolExecutor(1, Threads.factory("bridge-timer"));
        timer.setRemoveOnCancelPolicy(true);
        timer.setKeepAliveTime(KEEP_ALIVE_MILLIS, TimeUnit.MILLISECONDS);
        timer.allowCoreThreadTimeOut(true);
        return timer;
    }
}
