package io.patchbay.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

class ExplanationBudgetTest {
    private final AtomicLong now = new AtomicLong();
    private final ExplanationBudget budget = new ExplanationBudget(now::get);

    private boolean explainTaking(Duration time) {
        return budget.tryCompute(() -> "at " + now.addAndGet(time.toNanos())).isPresent();
    }

    private long explainMany() {
        return IntStream.range(0, 1000).filter(i -> explainTaking(Duration.ofMillis(10))).count();
    }

    @Test
    void stopsAfterABurstAndRecoversSlowly() {
        assertThat(explainMany()).isBetween(50L, 53L);

        now.addAndGet(Duration.ofSeconds(2).toNanos());
        assertThat(explainMany()).isBetween(4L, 6L);

        now.addAndGet(Duration.ofHours(1).toNanos());
        assertThat(explainMany()).isBetween(50L, 53L);
    }

    @Test
    void onePauseDoesNotExhaustIt() {
        assertThat(explainTaking(Duration.ofSeconds(10))).isTrue();
        assertThat(explainTaking(Duration.ZERO)).isTrue();
    }
}
