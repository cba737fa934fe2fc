package io.patchbay.bridge.support;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

class TurnQueueTest {
    private final TurnQueue queue = new TurnQueue(100);
    private final List<String> woken = new ArrayList<>();
    private final TurnQueue.Turn first = queue.newTurn(() -> woken.add("first"));
    private final TurnQueue.Turn large = queue.newTurn(() -> woken.add("large"));
    private final TurnQueue.Turn small = queue.newTurn(() -> woken.add("small"));

    @Test
    void lendsReserveToOversizedRecordAloneAndInOrder() {
        assertThat(first.tryTake(10)).isTrue();
        assertThat(large.tryTake(500)).isFalse();
        assertThat(small.tryTake(10)).isFalse();

        first.giveBack();
        assertThat(woken).containsExactly("large");
        assertThat(large.tryTake(500)).isTrue();
        assertThat(small.tryTake(10)).isFalse();

        large.giveBack();
        assertThat(small.tryTake(10)).isTrue();
        assertThat(queue.hasWaiters()).isFalse();
    }

    @Test
    void wakesNextWaiterWhenOneGivesUp() {
        first.tryTake(10);
        large.tryTake(500);
        small.tryTake(10);

        large.stopWaiting();

        assertThat(woken).containsExactly("small");
        assertThat(small.tryTake(10)).isTrue();
    }
}
