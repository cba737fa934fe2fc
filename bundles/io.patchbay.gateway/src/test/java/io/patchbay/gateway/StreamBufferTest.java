package io.patchbay.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.transport.BurstBudget;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.concurrent.Flow;

class StreamBufferTest {
    private final BurstBudget budget = new BurstBudget(10_000);
    private final StreamBuffer buffer = new StreamBuffer(1000, budget);

    @Test
    void largePartAndItsSuccessorNeedNoBudget() {
        assertThat(buffer.write(new byte[50_000])).isTrue();
        assertThat(buffer.write(new byte[10])).isTrue();
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void backlogIsBoundedAndReleasedWhenRead() {
        assertThat(buffer.write(new byte[50_000])).isTrue();
        assertThat(buffer.write(new byte[4000])).isTrue();
        assertThat(buffer.write(new byte[50_000])).isFalse();
        assertThat(budget.usedBytes()).isEqualTo(3000);

        buffer.body()
                .subscribe(
                        new Flow.Subscriber<ByteBuffer>() {
                            @Override
                            public void onSubscribe(Flow.Subscription subscription) {
                                subscription.request(2);
                            }

                            @Override
                            public void onNext(ByteBuffer part) {}

                            @Override
                            public void onError(Throwable cause) {}

                            @Override
                            public void onComplete() {}
                        });

        assertThat(budget.usedBytes()).isZero();
        assertThat(buffer.backPressure()).isEmpty();
    }
}
