package io.patchbay.api.transport;

import org.osgi.annotation.versioning.ConsumerType;

import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * A single-threaded executor with timers. Tasks submitted by one thread run in submission order.
 * The state of a session is confined to one event loop. Tasks must not block; tasks submitted after
 * shutdown are dropped.
 */
@ConsumerType
public interface EventLoopExecutor extends Executor {
    /** Returns whether the caller is running on this event loop. */
    boolean inLoop();

    /**
     * Returns the time in nanoseconds on the clock used by {@link #schedule}. Only differences are
     * meaningful. Thread-safe.
     */
    long nanoTime();

    /** Schedules a task to run on this event loop after a delay. */
    Timer schedule(Runnable task, Duration delay);

    /** A handle to a scheduled task. */
    @ConsumerType
    interface Timer {
        /** Cancels the task if it has not run yet. */
        void cancel();
    }
}
