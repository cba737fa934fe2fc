package io.patchbay.api.bridge;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.Set;

/**
 * Preserves record order for sinks that {@linkplain Sink#supportsPipelining support pipelining}:
 * once one record fails, the barrier trips and rejects all later records.
 *
 * <p>Use one barrier per connection. It cannot be reset. When the bridge retries from the first
 * failed record, replace both the connection and the barrier. Thread-safe.
 */
public final class OrderingBarrier {
    private final Set<String> rejectedIds = new HashSet<>();
    private SendResult.@Nullable Retry cause;

    /**
     * Returns whether the record failed or was rejected earlier, which means that the bridge is now
     * retrying it.
     */
    public synchronized boolean wasRejected(BridgeRecord record) {
        return rejectedIds.contains(record.id());
    }

    /**
     * Rejects the record if the barrier has tripped.
     *
     * @return the failure to report for the record, or {@code null} if it may be sent
     */
    public synchronized @Nullable SendResult rejectIfTripped(BridgeRecord record) {
        if (cause != null) {
            rejectedIds.add(record.id());
        }
        return cause;
    }

    /**
     * Marks a record as failed and trips the barrier.
     *
     * @return {@code true} if the barrier had not tripped before
     */
    public synchronized boolean trip(BridgeRecord record, SendResult.Retry failure) {
        rejectedIds.add(record.id());
        if (cause != null) {
            return false;
        }
        cause = failure;
        return true;
    }
}
