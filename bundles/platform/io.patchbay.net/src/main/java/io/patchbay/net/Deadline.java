package io.patchbay.net;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * A resettable timeout of a connection. Extending it does not schedule a new timer: the running
 * timer checks the deadline when it fires and reschedules itself. Confined to the event loop.
 */
public final class Deadline {
    private final EventExecutor loop;
    private final Runnable onExpired;
    private @Nullable Future<?> timer;
    private long timerNanos;
    private long dueNanos;
    private boolean isSet;

    public Deadline(EventExecutor loop, Runnable onExpired) {
        this.loop = loop;
        this.onExpired = onExpired;
    }

    /** Sets the deadline to the given delay from now, replacing any previous one. */
    public void set(Duration delay) {
        dueNanos = loop.ticker().nanoTime() + delay.toNanos();
        isSet = true;
        if (timer != null && timerNanos - dueNanos > 0) {
            timer.cancel(false);
            timer = null;
        }
        if (timer == null) {
            start(delay.toNanos());
        }
    }

    /** Clears the deadline but leaves the timer scheduled for reuse. */
    public void clear() {
        isSet = false;
    }

    /** Clears the deadline and cancels the timer. */
    public void cancel() {
        isSet = false;
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    private void start(long nanos) {
        timerNanos = loop.ticker().nanoTime() + nanos;
        timer = loop.schedule(this::checkExpired, nanos, TimeUnit.NANOSECONDS);
    }

    private void checkExpired() {
        timer = null;
        if (!isSet) {
            return;
        }
        long remainingNanos = dueNanos - loop.ticker().nanoTime();
        if (remainingNanos > 0) {
            start(remainingNanos);
        } else {
            isSet = false;
            onExpired.run();
        }
    }
}
