package io.patchbay.api.bridge;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.Set;

/**
 * Preserves record order for sinks that {@linkplain Sink#supportsPipelining support pipelining}:
 * once one record fails, the barrier trips and fails all later records, which the bridge retries.
 *
 * <p>Use one barrier per client or session of the sink. It cannot be reset. When the bridge retries
 * from the first failed record, replace both the client and the barrier. Thread-safe.
 */
public final class OrderingBarrier {
    private final Set<String> failedIds = new HashSet<>();
    private SendResult.@Nullable Retry cause;

    /** Returns whether the record has failed before, which means that the bridge is retrying it. */
    public synchronized boolean hasFailed(BridgeRecord record) {
        return failedIds.contains(record.id());
    }

    /**
     * Fails the record if the barrier has tripped.
     *
     * @return the failure to report for the record, or {@code null} if it may be sent
     */
    public synchronized SendResult.@Nullable Retry failIfTripped(BridgeRecord record) {
        if (cause != null) {
            failedIds.add(record.id());
        }
        return cause;
    }

    /**
     * Marks a record as failed and trips the barrier.
     *
     * @return {@code true} if the barrier had not tripped before
     */
    public synchronized boolean trip(BridgeRecord record, SendResult.Retry failure) {
        failedIds.add(record.id());
        if (cause != null) {
            return false;
        }
        cause = failure;
        return true;
    }
}
