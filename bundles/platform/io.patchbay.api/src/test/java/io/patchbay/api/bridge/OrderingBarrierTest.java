package io.patchbay.api.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.wamp.Dict;

import org.junit.jupiter.api.Test;

import java.util.List;

class OrderingBarrierTest {
    private final OrderingBarrier barrier = new OrderingBarrier();

    @Test
    void rejectsRecordsOnlyAfterFirstFailure() {
        assertThat(barrier.rejectIfTripped(newRecord("1"))).isNull();

        assertThat(barrier.trip(newRecord("1"), new SendResult.Retry("away"))).isTrue();

        assertThat(barrier.rejectIfTripped(newRecord("2"))).isEqualTo(SendResult.retry("away"));
        assertThat(barrier.trip(newRecord("3"), new SendResult.Retry("later"))).isFalse();
        assertThat(barrier.rejectIfTripped(newRecord("4"))).isEqualTo(SendResult.retry("away"));
    }

    @Test
    void recognizesRetriedRecords() {
        barrier.rejectIfTripped(newRecord("accepted"));
        barrier.trip(newRecord("1"), new SendResult.Retry("away"));
        barrier.rejectIfTripped(newRecord("2"));

        assertThat(barrier.wasRejected(newRecord("1"))).isTrue();
        assertThat(barrier.wasRejected(newRecord("2"))).isTrue();
        assertThat(barrier.wasRejected(newRecord("3"))).isFalse();
        assertThat(barrier.wasRejected(newRecord("accepted"))).isFalse();
    }

    private static BridgeRecord newRecord(String id) {
        return new BridgeRecord(id, "topic", null, List.of(), new byte[0], null, 0, Dict.EMPTY);
    }
}
