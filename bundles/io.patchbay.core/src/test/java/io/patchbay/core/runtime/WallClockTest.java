package io.patchbay.core.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.stream.LongStream;

class WallClockTest {
    @Test
    void ordersEventsOfTheSameMicrosecond() {
        long[] times = LongStream.generate(WallClock::nowMicros).limit(5000).toArray();

        assertThat(times).isSorted().doesNotHaveDuplicates();
    }
}
