package io.patchbay.bridge.support;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

class SerialTaskTest {
    private static final long TIMEOUT_MILLIS = 60_000;

    @Test
    void runsWhileMoreTasksHangInMonitorsThanThereCanBeCarriers() throws Exception {
        var gate = new Semaphore(0);
        var hanging = new CountDownLatch(300);
        try {
            for (int i = 0; i < 300; i++) {
                var monitor = new Object();
                new SerialTask(
                                "hanging",
                                () -> {
                                    synchronized (monitor) {
                                        hanging.countDown();
                                        gate.acquireUninterruptibly();
                                    }
                                    return SerialTask.DONE;
                                })
                        .start();
            }
            assertThat(hanging.await(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).isTrue();
            var steps = new AtomicLong();
            var healthy =
                    new SerialTask(
                            "healthy", () -> steps.incrementAndGet() < 3 ? 1000 : SerialTask.DONE);
            healthy.start();
            assertThat(healthy.join(TIMEOUT_MILLIS)).isTrue();
        } finally {
            gate.release(300);
        }
    }

    @Test
    void losesNoWakeupThatRacesWithEndOfStep() throws Exception {
        var steps = new Semaphore(0);
        var task =
                new SerialTask(
                        "racing",
                        () -> {
                            steps.release();
                            return SerialTask.UNTIL_WOKEN;
                        });
        task.start();
        for (int i = 0; i < 1000; i++) {
            assertThat(steps.tryAcquire(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).isTrue();
            task.wake();
        }
    }
}
