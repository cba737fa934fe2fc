package io.patchbay.bridge.support;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * A loop that holds one of the {@link BridgeThreads} only while it has work. Its steps may block.
 * They never overlap, and each happens before the next, so state can be confined to a task as to a
 * thread. Thread-safe.
 */
public final class SerialTask {
    /** The result of a step that ends the task. */
    public static final long DONE = Long.MIN_VALUE;

    /** The result of a step after which only {@link #wake} is needed to continue. */
    public static final long UNTIL_WOKEN = Long.MAX_VALUE;

    private final String name;
    private final LongSupplier step;
    private final CountDownLatch ended = new CountDownLatch(1);

    private volatile boolean isWoken;
    private boolean isStarted;
    private boolean isRunning;
    private @Nullable Thread thread;
    private @Nullable Future<?> timer;
    private long timerDueNanos;

    /**
     * Creates a task without starting it.
     *
     * @param step returns the nanoseconds until the next step, which may also run earlier; an
     *     exception ends the task
     */
    public SerialTask(String name, LongSupplier step) {
        this.name = name;
        this.step = step;
    }

    /** Shortens an interval randomly, so that periodic tasks do not all need a thread at once. */
    public static long jitter(long nanos) {
        return nanos - ThreadLocalRandom.current().nextLong(nanos / 4);
    }

    /** Like {@link #wake}, which has no effect before the first call of this method. */
    public synchronized void start() {
        isStarted = true;
        requestStep(BridgeThreads::execute);
    }

    /**
     * Like {@link #start}, for a caller that waits for the step and can afford to start a thread.
     */
    public synchronized void startNow() {
        isStarted = true;
        requestStep(BridgeThreads::executeNow);
    }

    /** Makes a step begin after this call, unless the task has ended. Does not block. */
    public void wake() {
        if (!isWoken) {
            requestStep(BridgeThreads::execute);
        }
    }

    private synchronized void requestStep(BiConsumer<String, Runnable> executor) {
        if (isStarted && !isRunning && ended.getCount() > 0) {
            executor.accept(name, this::run);
            isRunning = true;
        }
        isWoken = true;
    }

    private void run() {
        boolean continues = true;
        while (continues) {
            long delayNanos = DONE;
            beginStep();
            try {
                delayNanos = step.getAsLong();
            } finally {
                continues = endStep(delayNanos);
            }
        }
    }

    private synchronized void beginStep() {
        thread = Thread.currentThread();
        isWoken = false;
    }

    /** Returns whether the next step is due. */
    private synchronized boolean endStep(long delayNanos) {
        thread = null;
        Thread.interrupted(); // it was meant for this step, and would close the files of the next
        if (delayNanos == DONE) {
            cancelTimer();
            ended.countDown();
        } else if (isWoken || delayNanos <= 0) {
            return true;
        } else if (delayNanos != UNTIL_WOKEN) {
            wakeWithin(delayNanos);
        }
        isRunning = false;
        return false;
    }

    /** Keeps an earlier timer, so that a busy task does not set one for each step. */
    private void wakeWithin(long delayNanos) {
        long now = System.nanoTime();
        long remaining = timerDueNanos - now;
        if (timer == null || remaining <= 0 || remaining > delayNanos) {
            cancelTimer();
            timerDueNanos = now + delayNanos;
            timer = BridgeThreads.schedule(this::wake, delayNanos);
        }
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    /** Interrupts the current step, if there is one. */
    public synchronized void interrupt() {
        if (thread != null) {
            thread.interrupt();
        }
    }

    /** Waits for the task to end, and returns whether it has ended or was never started. */
    public boolean join(long timeoutMillis) throws InterruptedException {
        synchronized (this) {
            if (!isStarted) {
                return true;
            }
        }
        return ended.await(timeoutMillis, TimeUnit.MILLISECONDS);
    }
}
