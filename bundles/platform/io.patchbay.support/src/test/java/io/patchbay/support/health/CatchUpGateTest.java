package io.patchbay.support.health;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;

class CatchUpGateTest {
    private static final List<String> PEERS = List.of("a", "b");

    private long nanos;
    private final CatchUpGate gate = new CatchUpGate(() -> nanos);

    @BeforeEach
    void close() {
        gate.close("starting");
    }

    private void passTimeout() {
        nanos += CatchUpGate.TIMEOUT.toNanos() + 1;
    }

    @Test
    void opensWhenAllPeersAreSyncedAndStaysOpen() {
        gate.update(PEERS, "a"::equals, 0);
        assertThat(gate.unmetCondition()).contains("this node is catching up with b");

        gate.update(PEERS, peer -> true, 0);
        gate.update(List.of("new"), peer -> false, 0);

        assertThat(gate.isOpen()).isTrue();
    }

    @Test
    void measuresTimeoutFromFirstUpdateAfterEachClose() {
        for (int i = 0; i < 2; i++) {
            gate.close("isolated");
            passTimeout();
            gate.update(PEERS, "a"::equals, 2);
            assertThat(gate.isOpen()).isFalse();

            passTimeout();
            gate.update(PEERS, "a"::equals, 2);
            assertThat(gate.isOpen()).isTrue();
        }
    }

    @Test
    void staysClosedWithoutStateOfMinimumNodes() {
        gate.update(PEERS, peer -> false, 2);
        passTimeout();

        gate.update(PEERS, peer -> false, 2);
        gate.update(List.of(), peer -> true, 2);

        assertThat(gate.isOpen()).isFalse();
    }

    @Test
    void waitsBeyondTimeoutWhileCopyAdvances() {
        for (String progress : List.of("1 copied", "2 copied")) {
            gate.setProgress(progress);
            gate.update(PEERS, "a"::equals, 0);
            passTimeout();
        }
        assertThat(gate.unmetCondition()).contains("this node is catching up with b (2 copied)");

        gate.setProgress("2 copied");
        gate.update(PEERS, "a"::equals, 0);
        assertThat(gate.isOpen()).isTrue();
    }
}
