package io.patchbay.support.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Instant;

class HybridLogicalClockTest {
    private static final long SECOND = 1_000_000;

    private Instant now = Instant.ofEpochSecond(1000);
    private final HybridLogicalClock clock = HybridLogicalClock.ofMicros(() -> now);

    @Test
    void increasesWhileWallClockStandsStillOrIsSetBack() {
        assertThat(clock.next()).isEqualTo(1000 * SECOND);
        assertThat(clock.next()).isEqualTo(1000 * SECOND + 1);

        now = now.minusSeconds(500);

        assertThat(clock.next()).isEqualTo(1000 * SECOND + 2);
    }

    @Test
    void followsObservedTimestampsUpToSkewLimit() {
        assertThat(clock.observe(1030 * SECOND)).isTrue();
        assertThat(clock.nextAfter(0)).isEqualTo(1030 * SECOND + 1);

        assertThat(clock.observe(5000 * SECOND)).isFalse();
        assertThat(clock.next()).isEqualTo(1060 * SECOND + 1);
    }

    @Test
    void exceedsPredecessorWithoutAdoptingItsTime() {
        assertThat(clock.nextAfter(5000 * SECOND)).isEqualTo(5000 * SECOND + 1);
        assertThat(clock.nextAfter(0)).isEqualTo(1000 * SECOND + 1);
    }

    @Test
    void recoversFromCorrectedClockStep() {
        now = now.plusSeconds(3600);
        clock.nextAfter(0);

        now = now.minusSeconds(3600);

        assertThat(clock.nextAfter(0)).isEqualTo(1000 * SECOND);
    }

    @Test
    void convertsRegularAndImportTimestamps() {
        HybridLogicalClock millis = HybridLogicalClock.ofMillis(() -> 7);

        assertThat(millis.next()).isEqualTo(7 << 16);
        assertThat(millis.toInstant(millis.next())).isEqualTo(Instant.ofEpochMilli(7));
        assertThat(millis.toInstant(millis.importTimestamp())).isEqualTo(Instant.ofEpochMilli(7));
    }
}
