package io.patchbay.bridge.kafka;

import io.patchbay.support.concurrent.Threads;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Runs the steps of a consumer one at a time, on a thread that it holds only meanwhile. A step
 * never waits for another consumer's thread, and idle threads end. Thread-safe.
 *
 * <p>These are platform threads, because the client blocks while it holds monitors, which would pin
 * the carrier of a virtual thread on Java 21.
 */
final class PollTask {
    /** The result of the last step. */
    static final long DONE = -1;

    private static final int KEEP_ALIVE_MS = 500;
    private static final ScheduledThreadPoolExecutor TIMER =
            new ScheduledThreadPoolExecutor(1, Threads.factory("kafka-poll"));
    private static final ThreadPoolExecutor POOL =
            new ThreadPoolExecutor(
                    0,
                    Integer.MAX_VALUE,
                    KEEP_ALIVE_MS,
                    TimeUnit.MILLISECONDS,
                    new SynchronousQueue<>(),
                    Threads.factory("kafka-poll"));

    static {
        TIMER.setRemoveOnCancelPolicy(true);
        TIMER.setKeepAliveTime(KEEP_ALIVE_MS, TimeUnit.MILLISECONDS);
        TIMER.allowCoreThreadTimeOut(true);
    }

    private final LongSupplier step;
    private final CountDownLatch ended = new CountDownLatch(1);

    /** The timer for the next step, or {@code null} unless the task is between two steps. */
    private @Nullable Future<?> timer;

    private boolean isWoken;

    /** Creates a task whose step returns the nanoseconds until the next one, or {@link #DONE}. */
    PollTask(LongSupplier step) {
        this.step = step;
    }

    void start() {
        schedule(0);
    }

    /** Runs the next step without its delay. Does not block. */
    synchronized void wake() {
        if (!isWoken && timer != null) {
            timer.cancel(false);
            schedule(0);
        }
        isWoken = true;
    }

    private synchronized void schedule(long delayNanos) {
        timer = TIMER.schedule(this::launch, delayNanos, TimeUnit.NANOSECONDS);
    }

    private void launch() {
        synchronized (this) {
            if (timer == null) {
                return;
            }
            timer.cancel(false);
            timer = null;
            isWoken = false;
        }
        try {
            POOL.execute(this::run);
        } catch (OutOfMemoryError e) {
            // The process has reached its limit of threads, which the JVM logs.
            schedule(TimeUnit.MILLISECONDS.toNanos(KEEP_ALIVE_MS));
        }
    }

    private void run() {
        boolean isSuspended = false;
        try {
            while (!isSuspended) {
                long delay = step.getAsLong();
                if (delay == DONE) {
                    return;
                }
                isSuspended = trySuspend(delay);
            }
        } finally {
            if (!isSuspended) {
                ended.countDown();
            }
        }
    }

    private synchronized boolean trySuspend(long delayNanos) {
        if (isWoken || delayNanos == 0) {
            isWoken = false;
            return false;
        }
        schedule(delayNanos);
        return true;
    }

    /** Waits for the last step, and returns whether it has ended. */
    boolean join(Duration timeout) throws InterruptedException {
        return ended.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }
}
