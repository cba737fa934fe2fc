package io.patchbay.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.bridge.support.MappingStats;
import io.patchbay.testsupport.Timeouts;

import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Asserts that a mapping accounts for every event and record. */
public final class BridgeInvariant {
    private BridgeInvariant() {}

    /**
     * Returns the number of events without an outcome. At rest, it equals the size of the queue.
     */
    public static long unresolved(MappingStats stats) {
        long outcomes =
                Stream.of(
                                stats.delivered,
                                stats.failed,
                                stats.filtered,
                                stats.looped,
                                stats.returned,
                                stats.droppedFull,
                                stats.droppedExpired,
                                stats.droppedAtMostOnce,
                                stats.droppedCorrupt)
                        .mapToLong(LongAdder::sum)
                        .sum();
        return stats.received.sum() + stats.recovered.sum() - outcomes;
    }

    /**
     * Waits until the counters add up, because a running mapping updates them one after another.
     */
    public static void assertCountersAddUp(MappingStats stats, LongSupplier queued) {
        Timeouts.await()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .untilAsserted(
                        () ->
                                assertThat(unresolved(stats))
                                        .as(
                                                "events without an outcome, compared with the queue size")
                                        .isEqualTo(queued.getAsLong()));
    }
}
