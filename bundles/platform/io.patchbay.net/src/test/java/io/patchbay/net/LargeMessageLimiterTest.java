package io.patchbay.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;

class LargeMessageLimiterTest {
    private final LargeMessageLimiter limiter = new LargeMessageLimiter(10);

    @Test
    void admitsMessagesUpToTheLimit() {
        assertThat(limiter.tryAcquire(6)).isTrue();
        assertThat(limiter.tryAcquire(5)).isFalse();
        assertThat(limiter.tryAcquire(4)).isTrue();
    }

    @Test
    void admitsWaitersInOrderAndAnOversizedOneAlone() {
        var admitted = new ArrayList<Integer>();
        for (int bytes : new int[] {2, 20, 3}) {
            limiter.acquire(bytes, () -> admitted.add(bytes));
        }
        assertThat(limiter.tryAcquire(1)).isFalse();
        assertThat(admitted).containsExactly(2);
        limiter.release(2);
        assertThat(admitted).containsExactly(2, 20);
        limiter.release(20);
        assertThat(admitted).containsExactly(2, 20, 3);
    }
}
