package io.patchbay.support.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

class LogThrottleTest {
    @Test
    void limitsPerKeyAndInTotalUntilWindowEnds() {
        var throttle = new LogThrottle(2, 3);
        long minute = TimeUnit.MINUTES.toNanos(1);

        assertThat(
                        Stream.of("a", "a", "a", "b", "c")
                                .filter(key -> throttle.tryAcquire(key, -minute)))
                .containsExactly("a", "a", "b");
        assertThat(throttle.tryAcquire("a", -1)).isFalse();
        assertThat(throttle.tryAcquire("a", 0)).isTrue();
    }
}
