package io.patchbay.support.concurrent;

import io.patchbay.api.transport.EventLoopExecutor;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs long tasks on an event loop in short steps, round-robin, so that they do not starve its
 * connections. Confined to the event loop.
 *
 * <p>Netty keeps running tasks for up to a second before it polls for I/O, including those that
 * were added meanwhile. Only a scheduled task is certain to run after the next poll.
 */
public final class IncrementalTaskQueue {
    /** The number of items that are processed per step. */
    public static final int BATCH_SIZE = 500;

    /** The time after which the queue lets the event loop poll for I/O. */
    private static final long TIME_SLICE_NANOS = Duration.ofMillis(5).toNanos();

    private final EventLoopExecutor loop;
    private final Queue<BooleanSupplier> tasks = new ArrayDeque<>();
    private boolean isRunning;
    private long sliceStart;

    public IncrementalTaskQueue(EventLoopExecutor loop) {
        this.loop = loop;
    }

    /**
     * Applies an action to each item on that item's event loop, without flooding the task queues.
     * The first batch is submitted before this method returns, and the loops then take turns to
     * advance the iterator. May be called on any thread.
     *
     * @param items must tolerate concurrent changes of its source
     */
    public static <T> void forEachOnItsLoop(
            Iterator<T> items, Function<T, EventLoopExecutor> loopOf, Consumer<T> action) {
        for (int count = 1; items.hasNext(); count++) {
            T item = items.next();
            EventLoopExecutor loop = loopOf.apply(item);
            loop.execute(() -> action.accept(item));
            if (count == BATCH_SIZE) {
                Runnable remainder = () -> forEachOnItsLoop(items, loopOf, action);
                loop.execute(() -> loop.schedule(remainder, Duration.ZERO));
                return;
            }
        }
    }

    /**
     * Adds a task, which starts after the tasks that the event loop has already queued.
     *
     * @param step performs one short step and returns whether more remain
     */
    public void add(BooleanSupplier step) {
        tasks.add(step);
        if (!isRunning) {
            isRunning = true;
            loop.execute(this::startSlice);
        }
    }

    /** Adds a task that applies an action to all items, in batches. */
    public <T> void addForEach(Iterator<T> items, Consumer<T> action) {
        addForEach(items, action, () -> {});
    }

    /** Adds a task that applies an action to all items, in batches, and then runs a callback. */
    public <T> void addForEach(Iterator<T> items, Consumer<T> action, Runnable onComplete) {
        add(
                () -> {
                    for (int i = 0; i < BATCH_SIZE && items.hasNext(); i++) {
                        action.accept(items.next());
                    }
                    if (items.hasNext()) {
                        return true;
                    }
                    onComplete.run();
                    return false;
                });
    }

    private void startSlice() {
        sliceStart = loop.nanoTime();
        runNextStep();
    }

    private void runNextStep() {
        BooleanSupplier step = tasks.remove();
        try {
            if (step.getAsBoolean()) {
                tasks.add(step);
            }
        } finally {
            if (tasks.isEmpty()) {
                isRunning = false;
            } else if (loop.nanoTime() - sliceStart < TIME_SLICE_NANOS) {
                loop.execute(this::runNextStep);
            } else {
                loop.schedule(this::startSlice, Duration.ZERO);
            }
        }
    }
}
