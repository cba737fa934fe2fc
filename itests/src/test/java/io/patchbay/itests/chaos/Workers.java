package io.patchbay.itests.chaos;

import io.patchbay.itests.client.Background;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/** Threads that repeat steps against nodes that may be unavailable. */
final class Workers implements AutoCloseable {
    private final List<CompletableFuture<Void>> running = new ArrayList<>();
    private volatile boolean isStopped;

    interface Step {
        void run() throws IOException;
    }

    /** Runs a step, and returns whether the node has answered as expected. */
    static boolean attempt(Step step) {
        try {
            step.run();
            return true;
        } catch (IOException | AssertionError unavailable) {
            return false;
        }
    }

    void start(Duration pause, Step step) {
        Runnable loop =
                () -> {
                    while (!isStopped) {
                        attempt(step);
                        LockSupport.parkNanos(pause.toNanos());
                    }
                };
        running.add(CompletableFuture.runAsync(loop, Background::start));
    }

    /** Waits for the current steps, and throws if a step has failed unexpectedly. */
    void stop() {
        close();
        running.forEach(CompletableFuture::join);
    }

    @Override
    public void close() {
        isStopped = true;
    }
}
