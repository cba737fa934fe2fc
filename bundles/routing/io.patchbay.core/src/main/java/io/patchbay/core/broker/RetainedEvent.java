package io.patchbay.core.broker;

import io.patchbay.spi.realm.AccountPermissions;
import io.patchbay.spi.relay.RelayOptions;
import io.patchbay.support.memory.SizeEstimator;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.HeapSized;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message.Event;
import io.patchbay.wamp.Message.Publish;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import java.time.Duration;
import java.util.LinkedHashMap;

/**
 * An event retained for later subscribers, or the tombstone of one. Immutable.
 *
 * @param publishedMicros the logical publication time in epoch microseconds
 * @param details the {@code EVENT.Details} common to all subscribers
 * @param payload the payload, detached from the transport buffer
 * @param filter the subscriber filter of the publication
 * @param deadline the expiry time in event-loop nanoseconds
 * @param mode {@link RetainMode#CLEAR} for a tombstone; only an expiring event has a deadline in
 *     the future
 * @param bytes the estimated size
 * @param epoch see {@link RetainedEvents#epoch}
 */
record RetainedEvent(
        Uri topic,
        long publication,
        long publishedMicros,
        Dict details,
        Payload payload,
        SubscriberFilter filter,
        long deadline,
        RetainMode mode,
        long bytes,
        long epoch)
        implements HeapSized {
    private static final long EVENT_OVERHEAD_BYTES = 256;
    private static final int INDEX_BYTES = 256;

    /** Returns the size that counts towards the retention limits of a realm. */
    static long encodedSizeOf(Publish message) {
        return EVENT_OVERHEAD_BYTES
                + message.topic().toString().length()
                + SizeEstimator.encodedSizeOf(message.options().asMap())
                + SizeEstimator.encodedSize(message.payload());
    }

    /** Returns whether the event has an eligible or exclude list. */
    boolean isFiltered() {
        return !filter.lists().isEmpty();
    }

    /** See {@link SubscriberFilter#isForPredecessorOf}. */
    boolean isForPredecessorOf(AccountPermissions subscriber) {
        return filter.isForPredecessorOf(subscriber, topic, publishedMicros / 1000);
    }

    boolean isTombstone() {
        return mode == RetainMode.CLEAR;
    }

    boolean isExpired(long now) {
        return isTombstone() || (mode == RetainMode.EXPIRING && now - deadline >= 0);
    }

    /** Returns the entry that is never delivered, but still replaces what this event replaces. */
    RetainedEvent toTombstone() {
        long filterBytes = isFiltered() ? SizeEstimator.encodedSizeOf(filter.options()) : 0;
        long size = EVENT_OVERHEAD_BYTES + topic.toString().length() + filterBytes;
        return new RetainedEvent(
                topic,
                publication,
                publishedMicros,
                Dict.EMPTY,
                Payload.EMPTY,
                filter,
                deadline,
                RetainMode.CLEAR,
                size,
                epoch);
    }

    RetainedVersion version() {
        return new RetainedVersion(topic, publication, publishedMicros, isTombstone());
    }

    boolean isLaterThan(RetainedEvent other) {
        return version().isLaterThan(other.version());
    }

    /**
     * Returns the message that transfers this event to another node. An expiring event must have a
     * second left.
     *
     * @param now the event-loop time in nanoseconds
     */
    Publish toSyncMessage(long now) {
        var options = new LinkedHashMap<String, Object>(filter.options());
        options.put(PublishOptions.RETAIN, true);
        options.put(PublishOptions.PUBLISHED, publishedMicros);
        options.put(PublishOptions.RETAIN_ONLY, true);
        if (isTombstone()) {
            options.put(PublishOptions.RETAINED_CLEAR, true);
        } else if (mode == RetainMode.EXPIRING) {
            // Rounded down, or nodes could keep an expired event alive by copying it in turn.
            options.put(PublishOptions.RETAINED_TTL, Duration.ofNanos(deadline - now).toSeconds());
        }
        if (!details.isEmpty()) {
            options.put(PublishOptions.DETAILS, details.asMap());
        }
        return new Publish(publication, Dict.of(options), topic, payload);
    }

    /** Returns the time to live of an expiring event, rounded up. */
    long remainingSeconds(long now) {
        return Duration.ofNanos(deadline - now).toSeconds() + 1;
    }

    /** Returns whether a client of this router published the event, rather than a relay. */
    boolean isOriginal() {
        return !isTombstone() && !details.has(RelayOptions.PATH);
    }

    /** Returns the EVENT message for the given subscription. */
    Event toEvent(Subscription subscription) {
        Dict eventDetails = details.with("retained", true);
        if (subscription.match() != MatchPolicy.EXACT) {
            eventDetails = eventDetails.with("topic", topic.toString());
        }
        return new Event(subscription.id(), publication, eventDetails, payload);
    }

    @Override
    public long heapSize() {
        return EVENT_OVERHEAD_BYTES
                + INDEX_BYTES
                + topic.heapSize()
                + details.heapSize()
                + filter.heapSize()
                + payload.heapSize();
    }
}
