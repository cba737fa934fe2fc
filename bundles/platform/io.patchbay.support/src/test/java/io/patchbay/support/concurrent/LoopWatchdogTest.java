package io.patchbay.support.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayDeque;
import java.util.Queue;

class LoopWatchdogTest {
    private final LoopWatchdog watchdog = new LoopWatchdog();
    private final Queue<Runnable> loop = new ArrayDeque<>();
    private long now;

    @BeforeEach
    void watch() {
        watchdog.add(loop::add);
        tick(1, LoopWatchdog.TICK_NANOS);
        runProbe();
    }

    private void runProbe() {
        loop.remove().run();
        tick(1, LoopWatchdog.TICK_NANOS);
    }

    private void tick(int count, long intervalNanos) {
        for (int i = 0; i < count; i++) {
            now += intervalNanos;
            watchdog.tick(now);
        }
    }

    @Test
    void reportsEachIncidentOnceAfterOneSecond() {
        tick(3, LoopWatchdog.TICK_NANOS);
        assertThat(watchdog.incidents.sum()).isZero();
        tick(40, LoopWatchdog.TICK_NANOS);
        assertThat(watchdog.incidents.sum()).isEqualTo(1);

        runProbe();
        tick(4, LoopWatchdog.TICK_NANOS);

        assertThat(watchdog.incidents.sum()).isEqualTo(2);
        assertThat(loop).hasSize(1);
    }

    @Test
    void ignoresPausesOfTheWholeProcess() {
        tick(10, 3_000_000_000L);

        assertThat(watchdog.incidents.sum()).isZero();
    }
}
