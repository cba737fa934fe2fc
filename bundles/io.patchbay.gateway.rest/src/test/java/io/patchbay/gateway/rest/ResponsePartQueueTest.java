package io.patchbay.gateway.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.transport.BurstBudget;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Flow;

class ResponsePartQueueTest {
    private final BurstBudget budget = new BurstBudget(10_000);
    private final Queue<Runnable> checks = new ArrayDeque<>();
    private final ResponsePartQueue buffer = new ResponsePartQueue(1000, budget, checks::add);
    private Flow.Subscription reader;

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

        subscribe();
        reader.request(2);

        assertThat(budget.usedBytes()).isZero();
        assertThat(buffer.backPressure()).isEmpty();
    }

    @Test
    void producerIsPausedOnlyWhileTheClientKeepsUp() {
        subscribe();
        for (int i = 0; i < 10; i++) {
            assertThat(buffer.write(new byte[1000])).isTrue();
        }
        for (int i = 0; i < 5; i++) {
            reader.request(1);
            checks.remove().run();
            assertThat(buffer.backPressure()).isPresent();
        }
        checks.remove().run();
        checks.remove().run();
        assertThat(buffer.backPressure()).isEmpty();

        reader.request(1);
        checks.remove().run();
        assertThat(buffer.backPressure()).isPresent();

        reader.cancel();
        assertThat(buffer.backPressure()).isEmpty();
        assertThat(budget.usedBytes()).isZero();
    }

    private void subscribe() {
        buffer.body()
                .subscribe(
                        new Flow.Subscriber<ByteBuffer>() {
                            @Override
                            public void onSubscribe(Flow.Subscription subscription) {
                                reader = subscription;
                            }

                            @Override
                            public void onNext(ByteBuffer part) {}

                            @Override
                            public void onError(Throwable cause) {}

                            @Override
                            public void onComplete() {}
                        });
    }
}
