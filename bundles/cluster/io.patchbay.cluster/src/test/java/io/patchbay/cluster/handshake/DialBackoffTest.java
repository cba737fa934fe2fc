package io.patchbay.cluster.handshake;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.cluster.handshake.DialBackoff.Outcome;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;

class DialBackoffTest {
    private static final InetSocketAddress ADDRESS =
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

    private long nanos;
    private final DialBackoff backoff = new DialBackoff(() -> nanos);

    /** Tries every 100 ms, and returns the number of attempts that were allowed. */
    private int dialFor(int seconds, Outcome outcome) {
        int attempts = 0;
        for (int i = 0; i < 10 * seconds; i++) {
            nanos += Duration.ofMillis(100).toNanos();
            if (backoff.tryStart(ADDRESS)) {
                attempts++;
                backoff.finish(ADDRESS, outcome);
            }
        }
        return attempts;
    }

    @Test
    void allowsOneAttemptAtATime() {
        assertThat(backoff.tryStart(ADDRESS)).isTrue();
        assertThat(dialFor(120, Outcome.FAILED)).isZero();
    }

    @Test
    void retriesQuicklyAtFirstAndAgainAfterAnAnswer() {
        assertThat(dialFor(1, Outcome.FAILED)).isGreaterThanOrEqualTo(8);
        assertThat(dialFor(60, Outcome.FAILED)).isBetween(29, 63);

        backoff.finish(ADDRESS, Outcome.ANSWERED);

        assertThat(dialFor(1, Outcome.FAILED)).isGreaterThanOrEqualTo(8);
    }

    @Test
    void sparesNodeWhoseHandshakesTimeOut() {
        assertThat(dialFor(60, Outcome.TIMED_OUT)).isBetween(8, 13);
    }
}
