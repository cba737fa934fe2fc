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
    void failingBuffersDoNotWaitForEachOtherWhileMemoryIsFree() {
        var turns = new TurnQueue(1);
        turns.newTurn(() -> {}).tryTake(1, true);
        var buffer = new BufferAccount("failing");
        buffer.tryAdd(BridgeMemory.guaranteedBytes() + 1, turns.newTurn(() -> {}), true);
        buffer.add(-buffer.bytes());
        assertThat(turns.hasWaiters()).isFalse();
    }

    @Test
    void lendsReserveToOversizedRecordAloneAndInOrder() {
        assertThat(first.tryTake(10, false)).isTrue();
        assertThat(large.tryTake(500, false)).isFalse();
        assertThat(small.tryTake(10, false)).isFalse();

        first.giveBack();
        assertThat(woken).containsExactly("large");
        assertThat(large.tryTake(500, false)).isTrue();
        assertThat(small.tryTake(10, false)).isFalse();

        large.giveBack();
        assertThat(small.tryTake(10, false)).isTrue();
        assertThat(queue.hasWaiters()).isFalse();
    }

    @Test
    void wakesNextWaiterWhenOneGivesUp() {
        first.tryTake(10, false);
        large.tryTake(500, false);
        small.tryTake(10, false);

        large.stopWaiting();

        assertThat(woken).containsExactly("small");
        assertThat(small.tryTake(10, false)).isTrue();
    }

    @Test
    void suspendedWaiterIsPassedButKeepsItsPlace() {
        first.tryTake(100, false);
        large.tryTake(100, false);
        small.tryTake(100, false);
        first.giveBack();

        large.suspend();
        assertThat(woken).containsExactly("large", "small");
        assertThat(small.tryTake(100, false)).isTrue();

        first.tryTake(100, false);
        large.tryTake(100, false);
        small.giveBack();
        assertThat(first.tryTake(100, false)).isFalse();
        assertThat(large.tryTake(100, false)).isTrue();
    }

    @Test
    void alternatesBetweenFailingAndOtherMappings() {
        first.tryTake(100, true);
        large.tryTake(100, true);
        small.tryTake(100, false);

        first.giveBack();
        assertThat(small.tryTake(100, false)).isTrue();
        first.tryTake(100, false);
        small.giveBack();

        assertThat(first.tryTake(100, false)).isFalse();
        assertThat(large.tryTake(100, true)).isTrue();
    }
}
