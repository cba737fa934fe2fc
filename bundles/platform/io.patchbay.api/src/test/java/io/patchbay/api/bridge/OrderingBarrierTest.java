package io.patchbay.api.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.wamp.Dict;

import org.junit.jupiter.api.Test;

import java.util.List;

class OrderingBarrierTest {
    private final OrderingBarrier barrier = new OrderingBarrier();

    @Test
    void rejectsRecordsOnlyAfterFirstFailure() {
        assertThat(barrier.failIfTripped(newRecord("1"))).isNull();

        assertThat(barrier.trip(newRecord("1"), new SendResult.Retry("away"))).isTrue();

        assertThat(barrier.failIfTripped(newRecord("2"))).isEqualTo(SendResult.retry("away"));
        assertThat(barrier.trip(newRecord("3"), new SendResult.Retry("later"))).isFalse();
        assertThat(barrier.failIfTripped(newRecord("4"))).isEqualTo(SendResult.retry("away"));
    }

    @Test
    void recognizesRetriedRecords() {
        barrier.failIfTripped(newRecord("accepted"));
        barrier.trip(newRecord("1"), new SendResult.Retry("away"));
        barrier.failIfTripped(newRecord("2"));

        assertThat(barrier.hasFailed(newRecord("1"))).isTrue();
        assertThat(barrier.hasFailed(newRecord("2"))).isTrue();
        assertThat(barrier.hasFailed(newRecord("3"))).isFalse();
        assertThat(barrier.hasFailed(newRecord("accepted"))).isFalse();
    }

    private static BridgeRecord newRecord(String id) {
        return new BridgeRecord(id, "topic", null, List.of(), new byte[0], null, 0, Dict.EMPTY);
    }
}
