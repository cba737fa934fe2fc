package io.patchbay.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.spi.traffic.SessionCounters;
import io.patchbay.spi.traffic.SessionCounters.Measure;

import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;

class SessionRatesTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    @Test
    void rateConvergesAndDecaysWithoutFurtherMessages() {
        SessionCounters.advanceClock(0);
        var counters = new SessionCounters();
        for (int second = 0; second < 21; second++) {
            SessionCounters.advanceClock(second * SECOND);
            for (int i = 0; i < 1000; i++) {
                counters.received(50);
            }
        }

        assertThat(counters.rate(Measure.MESSAGES_IN, 21 * SECOND)).isBetween(990.0, 1010.0);
        assertThat(counters.rate(Measure.BYTES_IN, 21 * SECOND)).isBetween(49_500.0, 50_500.0);
        SessionCounters.advanceClock(60 * SECOND);
        assertThat(counters.rate(Measure.MESSAGES_IN, 60 * SECOND)).isLessThan(0.01);
        assertThat(counters.total(Measure.MESSAGES_IN)).isEqualTo(21_000);
    }
}
