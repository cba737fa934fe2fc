package io.patchbay.cluster;

import io.patchbay.api.transport.EventLoopExecutor;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A view of a shared event loop whose timers can be canceled together, so that they neither run
 * after this bundle has stopped nor keep it in memory. Thread-safe.
 */
final class CancellableEventLoop implements EventLoopExecutor {
    private final EventLoopExecutor loop;
    private final Map<Object, Timer> timers = new HashMap<>();
    private boolean isCanceled;

    CancellableEventLoop(EventLoopExecutor loop) {
        this.loop = loop;
    }

    @Override
    public void execute(Runnable task) {
        loop.execute(task);
    }

    @Override
    public boolean inLoop() {
        return loop.inLoop();
    }

    @Override
    public long nanoTime() {
        return loop.nanoTime();
    }

    @Override
    public synchronized Timer schedule(Runnable task, Duration delay) {
        var key = new Object();
        if (!isCanceled) {
            timers.put(key, loop.schedule(() -> remove(key).ifPresent(timer -> task.run()), delay));
        }
        return () -> remove(key).ifPresent(Timer::cancel);
    }

    private synchronized Optional<Timer> remove(Object key) {
        return Optional.ofNullable(timers.remove(key));
    }

    /** Cancels all pending and future timers. */
    synchronized void cancelTimers() {
        isCanceled = true;
        timers.values().forEach(Timer::cancel);
        timers.clear();
    }
}
