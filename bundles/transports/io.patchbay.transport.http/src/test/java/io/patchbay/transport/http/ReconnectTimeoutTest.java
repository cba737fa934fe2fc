package io.patchbay.transport.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.function.LongUnaryOperator;

class ReconnectTimeoutTest {
    private static final long NEVER = 600;

    /** Returns when a 30 s timeout expires, given the bytes written until each second. */
    private static long secondsUntilExpiry(LongUnaryOperator writtenBytes) {
        var timeout = new ReconnectTimeout(Duration.ofSeconds(30));
        timeout.restart();
        long now = 0;
        do {
            now += timeout.checkInterval().toSeconds();
        } while (now < NEVER && timeout.check(writtenBytes.applyAsLong(now)));
        return now;
    }

    @Test
    void expiresAfterTheTimeoutWithoutProgress() {
        assertThat(secondsUntilExpiry(second -> 100)).isEqualTo(30);
    }

    @Test
    void responseThatOnlyFilledTheSocketBufferAddsHalfATimeout() {
        assertThat(secondsUntilExpiry(second -> 100_000)).isEqualTo(45);
    }

    @Test
    void doesNotExpireDuringSlowDownload() {
        assertThat(secondsUntilExpiry(second -> second * 1100)).isEqualTo(NEVER);
    }
}
