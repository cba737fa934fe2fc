package io.patchbay.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MachineUsageTest {
    @Test
    void excludesIdleAndStealFromBusyTime() {
        MachineUsage usage = MachineUsage.parse("cpu  10 1 5 1000 20 0 2 7 0 0");

        assertThat(usage).isEqualTo(new MachineUsage(180_000_000, 70_000_000));
    }

    @Test
    void reportsBusyTimeSinceBoot() {
        assertThat(MachineUsage.now().since(new MachineUsage(0, 0)).busyNanos()).isPositive();
    }
}
