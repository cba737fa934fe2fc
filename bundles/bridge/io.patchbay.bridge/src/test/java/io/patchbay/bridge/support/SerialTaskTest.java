package io.patchbay.bridge.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.testsupport.Timeouts;

import org.junit.jupiter.api.Test;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

class SerialTaskTest {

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
            assertThat(hanging.await(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS)).isTrue();
            var steps = new AtomicLong();
            var healthy =
                    new SerialTask(
                            "healthy", () -> steps.incrementAndGet() < 3 ? 1000 : SerialTask.DONE);
            healthy.start();
            assertThat(healthy.join(Timeouts.WAIT_MILLIS)).isTrue();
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
            assertThat(steps.tryAcquire(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS)).isTrue();
            task.wake();
        }
    }
}
