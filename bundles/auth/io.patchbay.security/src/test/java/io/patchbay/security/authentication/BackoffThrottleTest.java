package io.patchbay.security.authentication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

class BackoffThrottleTest {
    private final AtomicLong nanoTime = new AtomicLong(Long.MAX_VALUE - 1); // nanoTime may overflow
    private final BackoffThrottle throttle =
            new BackoffThrottle(3, Duration.ofMinutes(1), 10, nanoTime::get);

    private void fail(String key, int times) {
        for (int i = 0; i < times; i++) {
            throttle.recordFailure(key);
        }
    }

    private void advance(Duration time) {
        nanoTime.addAndGet(time.toNanos());
    }

    @Test
    void doesNotThrottleBelowThreshold() {
        fail("joe", 2);

        assertThat(throttle.isThrottled("joe")).isFalse();
    }

    @Test
    void doublesDelayAfterEachFailure() {
        fail("joe", 3);
        for (int delay = 1; delay < 64; delay *= 2) {
            int expected = Math.min(delay, 60);
            advance(Duration.ofSeconds(expected).minusNanos(1));
            assertThat(throttle.isThrottled("joe")).as("after nearly %d s", expected).isTrue();
            advance(Duration.ofNanos(1));
            assertThat(throttle.isThrottled("joe")).as("after %d s", expected).isFalse();
            throttle.recordFailure("joe");
        }
    }

    @Test
    void throttlesKeysIndependently() {
        fail("joe", 10);

        assertThat(throttle.isThrottled("jim")).isFalse();
    }

    @Test
    void successResetsThrottle() {
        fail("joe", 10);

        throttle.reset("joe");

        assertThat(throttle.isThrottled("joe")).isFalse();
        fail("joe", 2);
        assertThat(throttle.isThrottled("joe")).isFalse();
    }

    @Test
    void failureCountExpires() {
        fail("joe", 10);
        advance(Duration.ofSeconds(121));

        fail("joe", 2);

        assertThat(throttle.isThrottled("joe")).isFalse();
    }

    @Test
    void limitsNumberOfTrackedKeys() {
        fail("joe", 10);
        for (int i = 0; i < 1000; i++) {
            throttle.recordFailure("somebody" + i);
            assertThat(throttle.isThrottled("joe")).isTrue(); // lookups prevent LRU eviction
        }

        assertThat(throttle.size()).isEqualTo(10);
    }

    @Test
    void neitherThrottlesNorTracksWhenDisabled() {
        var disabled = new BackoffThrottle(0, Duration.ofMinutes(1), 10, nanoTime::get);

        for (int i = 0; i < 100; i++) {
            disabled.recordFailure("joe");
        }

        assertThat(disabled.isThrottled("joe")).isFalse();
        assertThat(disabled.size()).isZero();
    }

    @Test
    void groupsIpv6AddressesByNetwork() throws Exception {
        assertThat(key("192.0.2.1")).isNotEqualTo(key("192.0.2.2"));
        assertThat(key("2001:db8::1")).isEqualTo(key("2001:db8::ffff:1"));
        assertThat(key("2001:db8::1")).isNotEqualTo(key("2001:db8:0:1::1"));
    }

    private static String key(String address) throws UnknownHostException {
        return BackoffThrottle.key(InetAddress.getByName(address));
    }

    @Test
    void authidKeyIsCaseInsensitiveAndBounded() {
        assertThat(BackoffThrottle.key("realm1", "Joe"))
                .isEqualTo(BackoffThrottle.key("realm1", "joe"));
        assertThat(BackoffThrottle.key("realm2", "joe"))
                .isNotEqualTo(BackoffThrottle.key("realm1", "joe"));
        assertThat(BackoffThrottle.key("realm1", "x".repeat(1_000_000))).hasSizeLessThan(1000);
    }
}
