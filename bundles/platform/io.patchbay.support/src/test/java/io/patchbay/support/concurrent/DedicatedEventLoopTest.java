package io.patchbay.support.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

class DedicatedEventLoopTest {
    private final DedicatedEventLoop loop = new DedicatedEventLoop("patchbay-test");

    @AfterEach
    void stop() {
        loop.stop();
    }

    @Test
    void runsTasksOnLoopThread() {
        var inLoop = new CompletableFuture<Boolean>();

        loop.execute(() -> inLoop.complete(loop.inLoop()));

        assertThat(inLoop.join()).isTrue();
        assertThat(loop.inLoop()).isFalse();
    }

    @Test
    void doesNotFireCanceledTimer() {
        var fired = new AtomicInteger();
        var after = new CompletableFuture<Boolean>();

        // Scheduled on the event loop so that the timer cannot fire before it is canceled.
        loop.execute(
                () -> {
                    loop.schedule(fired::incrementAndGet, Duration.ofMillis(1)).cancel();
                    loop.schedule(() -> after.complete(true), Duration.ofMillis(20));
                });

        assertThat(after.join()).isTrue();
        assertThat(fired).hasValue(0);
    }

    @Test
    void dropsTasksAndEndsThreadAfterStop() throws InterruptedException {
        var thread = new CompletableFuture<Thread>();
        loop.execute(() -> thread.complete(Thread.currentThread()));
        Thread loopThread = thread.join();

        loop.stop();
        loop.execute(() -> {});
        loop.schedule(() -> {}, Duration.ofMillis(1)).cancel();

        loopThread.join();
    }
}
