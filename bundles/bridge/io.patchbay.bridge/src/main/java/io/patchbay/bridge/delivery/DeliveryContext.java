package io.patchbay.bridge.delivery;

import io.patchbay.bridge.queue.DeadLetterQueue;
import io.patchbay.bridge.support.DeliveryPolicy;
import io.patchbay.bridge.support.MappingStats;

import java.util.function.LongSupplier;

/**
 * What all windows of a mapping share.
 *
 * @param clock returns monotonic nanoseconds
 */
public record DeliveryContext(
        DeliveryPolicy policy,
        MappingStats stats,
        DeadLetterQueue deadLetters,
        FailureTimes failureTimes,
        LongSupplier clock) {}
