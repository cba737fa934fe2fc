package io.patchbay.support.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.stream.IntStream;

class BackoffTest {
    private final Backoff backoff = new Backoff(Duration.ofNanos(100), Duration.ofNanos(500));

    @Test
    void doublesUpToMaximumWithoutOverflow() {
        assertThat(
                        IntStream.of(0, 1, 2, 3, 4, 65, Integer.MAX_VALUE)
                                .mapToLong(backoff::delayNanos))
                .containsExactly(100L, 100L, 200L, 400L, 500L, 500L, 500L);
    }

    @Test
    void jittersWithinUpperHalf() {
        assertThat(
                        IntStream.range(0, 1000)
                                .mapToLong(i -> backoff.jitteredDelayNanos(3))
                                .distinct())
                .hasSizeGreaterThan(1)
                .allMatch(delay -> delay >= 200 && delay <= 400);
    }
}
