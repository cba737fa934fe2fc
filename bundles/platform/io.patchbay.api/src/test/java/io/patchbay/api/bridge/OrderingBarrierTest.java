package io.patchbay.api.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.wamp.Dict;

import org.junit.jupiter.api.Test;

import java.util.List;

class OrderingBarrierTest {
    private final OrderingBarrier barrier = new OrderingBarrier();

    @Test
    void failsOnlyLaterRecordsOfSameTopicAndKey() {
        fail(SendResult.failed("away"));

        assertThat(barrier.failIfTripped(newRecord("2", "a", 1)))
                .isEqualTo(SendResult.unavailable("away"));
        assertThat(barrier.failIfTripped(newRecord("3", "a", 2))).isNull();
        assertThat(barrier.failIfTripped(newRecord("4", "b", 1))).isNull();
    }

    @Test
    void ignoresRejectedRecord() {
        fail(SendResult.invalid("too large"));

        assertThat(barrier.failIfTripped(newRecord("2", "a", 1))).isNull();
    }

    @Test
    void releasesKeyOnRetry() {
        fail(SendResult.unavailable("away"));

        assertThat(barrier.failIfTripped(newRecord("1", "a", 1))).isNull();
        assertThat(barrier.failIfTripped(newRecord("2", "a", 1))).isNull();
    }

    @Test
    void repeatsRefusalUntilEndOfBatch() {
        fail(SendResult.refused("missing"));
        assertThat(barrier.failIfTripped(newRecord("2", "a", 1)))
                .isEqualTo(SendResult.refused("missing"));

        barrier.endBatch();

        assertThat(barrier.failIfTripped(newRecord("3", "a", 1))).isNull();
    }

    private void fail(SendResult result) {
        assertThat(barrier.failIfTripped(newRecord("1", "a", 1))).isNull();
        barrier.onResult(newRecord("1", "a", 1), result);
    }

    private static BridgeRecord newRecord(String id, String topic, int key) {
        return new BridgeRecord(
                id, topic, new byte[] {(byte) key}, List.of(), new byte[0], null, 0, Dict.EMPTY);
    }
}
