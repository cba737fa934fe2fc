package io.patchbay.core.broker;

import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message.Event;
import io.patchbay.wamp.Message.Publish;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import java.time.Duration;
import java.util.LinkedHashMap;

/**
 * An event retained for later subscribers. Immutable.
 *
 * @param publishedMicros the publication time from {@link io.patchbay.core.runtime.WallClock}
 * @param details the {@code EVENT.Details} common to all subscribers
 * @param payload the payload, detached from the transport buffer
 * @param filter the subscriber filter of the publication
 * @param deadline the expiry time in event-loop nanoseconds
 * @param neverExpires whether the deadline is ignored
 * @param bytes the estimated size
 */
record RetainedEvent(
        Uri topic,
        long publication,
        long publishedMicros,
        Dict details,
        Payload payload,
        SubscriberFilter filter,
        long deadline,
        boolean neverExpires,
        long bytes) {

    /** Returns whether the event has an eligible or exclude list. */
    boolean isFiltered() {
        return !filter.lists().isEmpty();
    }

    boolean isExpired(long now) {
        return !neverExpires && now - deadline >= 0;
    }

    /** Compares by publication time and then ID, which gives the same order on all nodes. */
    boolean isLaterThan(RetainedEvent other) {
        return publishedMicros > other.publishedMicros
                || (publishedMicros == other.publishedMicros && publication > other.publication);
    }

    /**
     * Returns the message that transfers this event to a newly connected node.
     *
     * @param now the event-loop time in nanoseconds
     */
    Publish toSyncMessage(long now) {
        var options = new LinkedHashMap<String, Object>(filter.options());
        options.put(PublishOptions.RETAIN, true);
        options.put(PublishOptions.PUBLISHED, publishedMicros);
        options.put(PublishOptions.RETAIN_ONLY, true);
        if (!neverExpires) {
            options.put(
                    PublishOptions.RETAINED_TTL, Duration.ofNanos(deadline - now).toSeconds() + 1);
        }
        if (!details.isEmpty()) {
            options.put(PublishOptions.DETAILS, details.asMap());
        }
        return new Publish(publication, Dict.of(options), topic, payload);
    }

    /** Returns the EVENT message for the given subscription. */
    Event toEvent(Subscription subscription) {
        Dict eventDetails = details.with("retained", true);
        if (subscription.match() != MatchPolicy.EXACT) {
            eventDetails = eventDetails.with("topic", topic.toString());
        }
        return new Event(subscription.id(), publication, eventDetails, payload);
    }

    /** Returns the size that is charged to the memory budget. */
    long heapSize() {
        return EventSizeEstimator.heapSize(bytes, details, filter);
    }
}
