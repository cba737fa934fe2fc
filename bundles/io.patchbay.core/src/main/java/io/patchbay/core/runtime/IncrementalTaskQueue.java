package io.patchbay.core.runtime;

import io.patchbay.api.transport.EventLoopExecutor;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs long tasks round-robin, one step per event-loop iteration, so that they do not starve
 * sessions. Confined to the event loop.
 */
public final class IncrementalTaskQueue {
    /** The number of items that {@link #addForEach} processes per step. */
    private static final int BATCH_SIZE = 500;

    private final EventLoopExecutor loop;
    private final Queue<BooleanSupplier> tasks = new ArrayDeque<>();

    IncrementalTaskQueue(EventLoopExecutor loop) {
        this.loop = loop;
    }

    /**
     * Adds a task, which starts in a later event-loop iteration.
     *
     * @param step performs one short step and returns whether more remain
     */
    public void add(BooleanSupplier step) {
        if (tasks.isEmpty()) {
            loop.execute(this::runNextStep);
        }
        tasks.add(step);
    }

    /** Adds a task that applies an action to all items, in batches. */
    public <T> void addForEach(Iterator<T> items, Consumer<T> action) {
        add(
                () -> {
                    for (int i = 0; i < BATCH_SIZE && items.hasNext(); i++) {
                        action.accept(items.next());
                    }
                    return items.hasNext();
                });
    }

    private void runNextStep() {
        BooleanSupplier step = tasks.remove();
        if (!tasks.isEmpty()) {
            loop.execute(this::runNextStep);
        }
        if (step.getAsBoolean()) {
            add(step);
        }
    }
}
