package io.patchbay.gateway.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.memory.NodeMemory;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Flow;

class ResponsePartQueueTest {
    private final MemoryBudget budget = new NodeMemory(100_000).root();
    private final Queue<Runnable> checks = new ArrayDeque<>();
    private final ResponsePartQueue buffer =
            new ResponsePartQueue(1000, budget.openUnsheddable("test"), checks::add);
    private Flow.Subscription reader;

    @Test
    void largePartAndItsSuccessorAreCharged() {
        assertThat(buffer.write(new byte[50_000])).isTrue();
        assertThat(buffer.write(new byte[10])).isTrue();
        assertThat(budget.used()).isEqualTo(49_010);
    }

    @Test
    void backlogIsBoundedAndReleasedWhenRead() {
        assertThat(buffer.write(new byte[50_000])).isTrue();
        assertThat(buffer.write(new byte[4000])).isTrue();
        assertThat(buffer.write(new byte[50_000])).isFalse();
        assertThat(budget.used()).isEqualTo(53_000);

        subscribe();
        reader.request(2);

        assertThat(budget.used()).isZero();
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
        assertThat(budget.used()).isZero();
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
