package io.patchbay.bridge.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.bridge.mapping.MappingHealth.State;
import io.patchbay.bridge.support.MappingStats;

import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;

class HealthMonitorTest {
    private final MappingStats stats = new MappingStats();
    private final HealthMonitor monitor = new HealthMonitor(stats, 0);

    private MappingHealth at(
            long seconds, String error, boolean hasBacklog, long delivered, long lost) {
        stats.delivered.add(delivered - stats.delivered.sum());
        stats.lostBySubscribers.add(lost - stats.lostBySubscribers.sum());
        return monitor.update(
                new HealthMonitor.Sample(false, error, "", hasBacklog, true),
                TimeUnit.SECONDS.toNanos(seconds));
    }

    private State after(long seconds, int delivered, int deadLetters) {
        stats.failed.add(deadLetters);
        return at(seconds, "", false, stats.delivered.sum() + delivered, 0).state();
    }

    @Test
    void isDegradedWhileAShareOfRecordsBecomeDeadLetters() {
        for (int second = 1; second < 200; second++) {
            assertThat(after(second, 19, 1)).isEqualTo(State.RUNNING);
        }
        for (int second = 200; second < 400; second++) {
            State state = after(second, 14, 6);
            assertThat(second < 215 || state == State.DEGRADED).isTrue();
        }
        assertThat(after(410, 20, 0)).isEqualTo(State.DEGRADED);
        assertThat(after(461, 20, 0)).isEqualTo(State.RUNNING);
    }

    @Test
    void countsRareDeadLettersWhileNothingIsDelivered() {
        assertThat(after(1000, 0, 1)).isEqualTo(State.RUNNING);
        assertThat(after(2000, 0, 1)).isEqualTo(State.RUNNING);
        assertThat(after(3000, 0, 1)).isEqualTo(State.DEGRADED);
        assertThat(after(4000, 0, 0)).isEqualTo(State.DEGRADED);
        assertThat(after(5000, 1, 0)).isEqualTo(State.RUNNING);
    }

    @Test
    void oldDeliveriesDoNotHideNewDeadLetters() {
        assertThat(after(1, 1500, 1)).isEqualTo(State.RUNNING);
        assertThat(after(2, 0, 1)).isEqualTo(State.RUNNING);
        assertThat(after(80, 0, 80)).isEqualTo(State.DEGRADED);
    }

    @Test
    void forgetsDeadLettersOnceAllAreReplayedOrPurged() {
        assertThat(after(1, 0, 5)).isEqualTo(State.DEGRADED);
        var emptied = new HealthMonitor.Sample(false, "", "", false, false);
        assertThat(monitor.update(emptied, TimeUnit.SECONDS.toNanos(2)).state())
                .isEqualTo(State.RUNNING);
    }

    @Test
    void reportsErrorWhileItPersists() {
        assertThat(at(0, "down", false, 0, 0))
                .isEqualTo(new MappingHealth(State.FAILING, "down", false));
        assertThat(at(5, "down", false, 0, 0).isLasting()).isTrue();
        assertThat(at(6, "", false, 0, 0).state()).isEqualTo(State.RUNNING);
    }

    @Test
    void failsIfBacklogDoesNotMoveWithoutAnError() {
        at(100, "", false, 0, 0);
        assertThat(at(159, "", true, 0, 0).state()).isEqualTo(State.RUNNING);
        assertThat(at(160, "", true, 0, 0).state()).isEqualTo(State.FAILING);
        assertThat(at(161, "", true, 1, 0).state()).isEqualTo(State.RUNNING);
    }

    @Test
    void isDegradedForAMinuteAfterSubscribersLoseEvents() {
        assertThat(at(1, "", false, 0, 5).state()).isEqualTo(State.DEGRADED);
        assertThat(at(61, "", false, 0, 5).state()).isEqualTo(State.RUNNING);
    }
}
