package io.patchbay.bridge.failover;

import io.patchbay.bridge.queue.QueuedEvent;

import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * A local mapping that takes over the events that a failed node had queued for the same mapping.
 * Thread-safe.
 */
@FunctionalInterface
public interface FailoverTarget {
    /**
     * Appends events to the local queue. The stage completes when they are durable and fails if the
     * queue lacks capacity.
     *
     * @param isUrgent whether their node will not return. The events get a second copy only through
     *     this queue, so its size limit does not apply
     */
    CompletionStage<Void> takeOver(List<QueuedEvent> events, boolean isUrgent);
}
