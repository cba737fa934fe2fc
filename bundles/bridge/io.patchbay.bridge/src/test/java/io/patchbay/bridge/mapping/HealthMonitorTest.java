package io.patchbay.bridge.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.bridge.mapping.MappingHealth.State;

import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;

class HealthMonitorTest {
    private final HealthMonitor monitor = new HealthMonitor(0, 0);

    private MappingHealth at(
            long seconds, String error, boolean hasBacklog, long finished, long lost) {
        return monitor.update(
                new HealthMonitor.Sample(false, error, "", hasBacklog, finished, lost),
                TimeUnit.SECONDS.toNanos(seconds));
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
