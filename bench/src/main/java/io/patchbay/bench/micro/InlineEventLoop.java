package io.patchbay.bench.micro;

import io.patchbay.api.transport.EventLoopExecutor;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;

/** An event loop that runs its tasks on the thread that calls {@link #drain}. Timers never fire. */
final class InlineEventLoop implements EventLoopExecutor {
    private final Queue<Runnable> tasks = new ArrayDeque<>();

    /** Runs all queued tasks, including those added while draining. */
    void drain() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
    }

    @Override
    public boolean inLoop() {
        return true;
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public Timer schedule(Runnable task, Duration delay) {
        return () -> {};
    }
}
