package io.patchbay.bench.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.stream.LongStream;

class EventLoopTest {
    private static final int ATTEMPTS = 100;

    @Test
    void wakesUpNearDeadline() {
        try (EventLoop loop = new EventLoop()) {
            long delayNanos = Duration.ofMillis(2).toNanos();

            long[] elapsedNanos =
                    LongStream.range(0, ATTEMPTS)
                            .map(i -> waitFor(loop, delayNanos))
                            .sorted()
                            .toArray();

            assertThat(elapsedNanos[0]).isGreaterThan(delayNanos / 2);
        }
    }

    private static long waitFor(EventLoop loop, long nanos) {
        long startNanos = System.nanoTime();
        loop.runOnce(startNanos + nanos);
        return System.nanoTime() - startNanos;
    }
}
