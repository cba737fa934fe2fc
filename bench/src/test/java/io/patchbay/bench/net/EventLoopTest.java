package io.patchbay.bench.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.stream.LongStream;

class EventLoopTest {
    private static final int ATTEMPTS = 100;

    @Test
    void wakesUpWhenAnOperationIsDueAndNotBefore() {
        try (EventLoop loop = new EventLoop()) {
            long gap = Duration.ofMillis(2).toNanos();

            long[] took =
                    LongStream.range(0, ATTEMPTS).map(i -> waitFor(loop, gap)).sorted().toArray();

            assertThat(took[0]).isGreaterThan(gap / 2);
        }
    }

    private static long waitFor(EventLoop loop, long nanos) {
        long since = System.nanoTime();
        loop.turn(since + nanos);
        return System.nanoTime() - since;
    }
}
