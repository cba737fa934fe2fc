package io.patchbay.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.bridge.support.MappingStats;

import org.awaitility.Awaitility;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Asserts that a mapping accounts for every event and record. */
public final class BridgeInvariant {
    private BridgeInvariant() {}

    /**
     * Waits until the counters add up, because a running mapping updates them one after another.
     */
    public static void assertCountersAddUp(MappingStats stats, LongSupplier queued) {
        Awaitility.await()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(
                        () ->
                                assertThat(stats.unresolved())
                                        .as(
                                                "events without an outcome, compared with the queue size")
                                        .isEqualTo(queued.getAsLong()));
    }
}
