package io.patchbay.core.runtime;

import io.patchbay.api.transport.EventLoopExecutor;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;

/**
 * Runs long tasks round-robin, one step per event-loop iteration, so that they do not starve
 * sessions. Confined to the event loop.
 */
public final class IncrementalTaskQueue {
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
