package io.patchbay.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.concurrent.atomic.AtomicLong;

class CallerTest {
    private final AtomicLong ids = new AtomicLong();
    private final Caller caller = new Caller(ids::incrementAndGet, 2);

    @Test
    void returnsScheduledTimeOnCompletion() {
        caller.call(100);
        caller.call(200);

        assertThat(caller.complete(2)).isEqualTo(200);
        assertThat(caller.complete(1)).isEqualTo(100);
        assertThat(caller.inFlight()).isZero();
    }

    @Test
    void returnsUnknownForDuplicateResponse() {
        caller.call(100);
        caller.complete(1);

        assertThat(caller.complete(1)).isEqualTo(Caller.UNKNOWN);
        assertThat(caller.inFlight()).isZero();
    }

    @Test
    void isFullAtInFlightLimit() {
        caller.call(100);
        assertThat(caller.isFull()).isFalse();
        caller.call(200);
        assertThat(caller.isFull()).isTrue();
    }

    @Test
    void countsCallAsLostWhenSlotIsReused() {
        caller.call(100);
        caller.call(200);
        caller.complete(2);
        caller.call(300);

        assertThat(caller.inFlight()).isEqualTo(1);
        assertThat(caller.lost()).isEqualTo(2);
    }
}
