package io.patchbay.core.broker;

import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

/**
 * An entry of the event history. Immutable.
 *
 * @param details the {@code EVENT.Details} common to all subscribers
 * @param payload the payload, detached from the transport buffer
 * @param filter the subscriber filter of the publication
 * @param bytes the estimated size
 */
public record HistoryEvent(
        EventPosition position,
        Uri topic,
        Dict details,
        Payload payload,
        SubscriberFilter filter,
        long bytes) {

    /** Returns the {@code EVENT.Details} for a subscription with the given match policy. */
    public Dict details(MatchPolicy match) {
        return match == MatchPolicy.EXACT ? details : details.with("topic", topic.toString());
    }

    /** Returns the size that is charged to the memory budget. */
    long heapSize() {
        return EventSizeEstimator.heapSize(bytes, details, filter);
    }
}
