package io.patchbay.bridge.queue;

import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;

import org.jspecify.annotations.Nullable;

/**
 * A published event in its original form. It is converted to a broker record only when it is sent.
 *
 * @param id the original ID if the event was taken over from another node, or {@code null} to
 *     derive the ID from its queue position
 * @param timestamp the publication time in milliseconds since the epoch
 */
public record QueuedEvent(
        @Nullable String id,
        String topic,
        long publication,
        long timestamp,
        Dict details,
        Payload payload) {
    private static final int OVERHEAD_BYTES = 128;

    public QueuedEvent(
            String topic, long publication, long timestamp, Dict details, Payload payload) {
        this(null, topic, publication, timestamp, details, payload);
    }

    /** Returns the estimated heap size in bytes. */
    public long memoryBytes() {
        return OVERHEAD_BYTES + topic.length() + details.heapSize() + payload.heapSize();
    }

    /** Returns a copy with the current time and no ID, as if newly published. */
    public QueuedEvent withCurrentTimestamp() {
        return new QueuedEvent(topic, publication, System.currentTimeMillis(), details, payload);
    }

    /** Returns a copy with the given ID, or this event if it already has one. */
    QueuedEvent withIdIfAbsent(String newId) {
        return id == null
                ? new QueuedEvent(newId, topic, publication, timestamp, details, payload)
                : this;
    }
}
