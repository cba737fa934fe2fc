package io.patchbay.core.broker;

import io.patchbay.api.session.Identity;
import io.patchbay.core.registry.UriRegistry;
import io.patchbay.core.remote.RemoteRealm;
import io.patchbay.core.runtime.FanOutQueue;
import io.patchbay.core.runtime.FlowControlled;
import io.patchbay.core.runtime.HandOffMemory;
import io.patchbay.core.session.EncodedEvent;
import io.patchbay.core.session.RequestTrace;
import io.patchbay.core.session.RouterSession;
import io.patchbay.spi.traffic.TraceStep;
import io.patchbay.support.concurrent.IncrementalTaskQueue;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.HeapSized;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message.Event;
import io.patchbay.wamp.Message.Publish;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/**
 * A publication being dispatched to its matching subscriptions. Confined to the publisher's event
 * loop, except for {@link #isEligible}, which is thread-safe.
 */
final class Publication implements Consumer<Subscription>, HeapSized {
    /** An event for more subscribers of one subscription is delivered in batches. */
    static final int MAX_INLINE_SUBSCRIBERS = 4 * IncrementalTaskQueue.BATCH_SIZE;

    /** The estimated size of a queued event without its topic, options and payload. */
    private static final int QUEUED_EVENT_BYTES = 256;

    /** The epoch of an event that is not ordered with the replays of retained events. */
    static final long NO_EPOCH = -1;

    final long id;
    private final FlowControlled publisher;
    final SubscriberFilter filter;

    /** The options of the PUBLISH message. */
    final Dict options;

    final Uri topic;
    private final Dict details;
    private Payload payload;
    private boolean isDetached;
    private long heapSize;
    private @Nullable Dict detailsWithTopic;

    /** The remote realms to forward the event to. */
    private RemoteRealm[] remoteRealms = RemoteRealm.NONE;

    /** Whether delivery is always queued, which preserves order across publishers. */
    boolean isQueued;

    /** See {@link RetainedEvents#epoch}. */
    long epoch = NO_EPOCH;

    /** Whether the publisher requested retention. */
    boolean isRetained;

    /** The {@code rkey} that selects the shard, or {@code null}. */
    @Nullable String resourceKey;

    RequestTrace trace = RequestTrace.NONE;

    /** Whether a local subscriber or a tap has matched. */
    boolean hasLocalReceivers;

    /**
     * @param publisher the target of back-pressure from slow subscribers
     * @param details the {@code EVENT.Details} common to all subscribers
     */
    Publication(
            long id,
            FlowControlled publisher,
            SubscriberFilter filter,
            Dict details,
            Publish message) {
        this.id = id;
        this.publisher = publisher;
        this.filter = filter;
        this.options = message.options();
        this.topic = message.topic();
        this.details = details;
        this.payload = message.payload();
    }

    /** Delivers the event to all matching local subscriptions. */
    void fanOut(UriRegistry<Subscription> subscriptions) {
        subscriptions.forEachMatch(topic, this); // passing this avoids allocating a callback
    }

    /** Delivers the event to the subscription's local subscribers, preserving publication order. */
    @Override
    public void accept(Subscription subscription) {
        PerLoopSubscribers[] targets = subscription.groups();
        if (targets.length == 0) {
            return;
        }
        hasLocalReceivers = true;
        boolean isLarge = subscription.subscriberCount() > MAX_INLINE_SUBSCRIBERS;
        boolean isInline =
                !isQueued
                        && !isLarge
                        && targets.length == 1
                        && targets[0].loopState.runsInline(publisher);
        Payload eventPayload = isInline ? payload : detachedPayload();
        var message = new Event(subscription.id(), id, details(subscription.match()), eventPayload);
        String shardKey = resourceKey == null ? null : subscription.shardOf(resourceKey);
        var event = new EncodedEvent(message, shardKey);
        int receivers = Math.max(1, subscription.subscriberCount() / targets.length);
        for (PerLoopSubscribers target : targets) {
            FanOutQueue queue = target.loopState.fanOuts();
            boolean isBatched = isLarge && queue.accepts(this);
            boolean isAccepted =
                    isBatched
                            ? queue.submit(
                                    new QueuedFanOut(subscription, target, event, this),
                                    publisher,
                                    task -> handOff(target, 1, task))
                            : handOff(target, receivers, () -> target.deliver(event, this));
            if (!isAccepted) {
                target.onEventRefused(publisher.realm());
                publisher.onEventLost();
                trace.step(TraceStep.Kind.DROPPED, HandOffMemory.EXHAUSTED);
            }
        }
    }

    private boolean handOff(PerLoopSubscribers target, int receivers, Runnable delivery) {
        return isQueued
                ? target.loopState.tryEnqueue(publisher, this, receivers, delivery)
                : target.loopState.tryRun(publisher, this, receivers, delivery);
    }

    @Override
    public long heapSize() {
        if (heapSize == 0) {
            heapSize =
                    QUEUED_EVENT_BYTES
                            + topic.heapSize()
                            + options.heapSize()
                            + details.heapSize()
                            + filter.heapSize()
                            + payload.heapSize();
        }
        return heapSize;
    }

    /** Sets the targets of {@link #forward}. The array is not modified. */
    void setRemoteRealms(RemoteRealm[] targets) {
        remoteRealms = targets;
    }

    /** Returns whether {@link #forward} has any target. */
    boolean hasRemoteRealms() {
        return remoteRealms.length > 0;
    }

    /** Returns whether the node with the given name is a target of {@link #forward}. */
    boolean isForwardedTo(String node) {
        for (RemoteRealm remoteRealm : remoteRealms) {
            if (remoteRealm.node().equals(node)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Forwards the event once to each target node.
     *
     * @param options the options of the inter-node PUBLISH message
     */
    void forward(RouterSession session, Dict options) {
        if (hasRemoteRealms()) {
            var message = new Publish(id, trace.addTo(options), topic, detachedPayload());
            for (RemoteRealm remoteRealm : remoteRealms) {
                trace.nodeStep(TraceStep.Kind.ROUTED, remoteRealm.node(), "");
                remoteRealm.publish(session, message, isQueued);
            }
        }
    }

    /** Ends the trace of an event that nothing has matched. */
    void traceIfUnmatched(String cause) {
        if (!hasLocalReceivers && !hasRemoteRealms()) {
            trace.step(TraceStep.Kind.UNMATCHED, cause);
        }
    }

    /** Returns the payload, detaching it from the transport buffer on first use. */
    Payload detachedPayload() {
        if (!isDetached) {
            payload = payload.detach();
            isDetached = true;
        }
        return payload;
    }

    /** Returns the {@code EVENT.Details} for a subscription with the given match policy. */
    Dict details(MatchPolicy match) {
        if (match == MatchPolicy.EXACT) {
            return details;
        }
        if (detailsWithTopic == null) {
            detailsWithTopic = details.with("topic", topic.toString());
        }
        return detailsWithTopic;
    }

    /** Returns the details for a publish tap, which include the {@code retain} flag. */
    Dict tapDetails(MatchPolicy match) {
        return isRetained ? details(match).with("retain", true) : details(match);
    }

    FlowControlled publisher() {
        return publisher;
    }

    /**
     * Creates the retained event.
     *
     * @param publishedMicros the publication time in epoch microseconds
     */
    RetainedEvent toRetainedEvent(long publishedMicros, PublishOptions options, Publish message) {
        long deadline = publisher.loop().nanoTime() + options.ttl().toNanos();
        var event =
                new RetainedEvent(
                        topic,
                        id,
                        publishedMicros,
                        details,
                        detachedPayload(),
                        filter,
                        deadline,
                        options.retainMode(),
                        RetainedEvent.encodedSizeOf(message),
                        epoch);
        return event.isTombstone() ? event.toTombstone() : event;
    }

    /** Encodes the event for the history. */
    byte[] toHistoryBody() {
        return new HistoryEvent(details, payload).encode(filter);
    }

    /** Returns whether the event precedes the retained events that a subscriber has asked for. */
    boolean precedes(Subscriber subscriber) {
        return epoch < subscriber.firstEpoch && epoch != NO_EPOCH;
    }

    /** Returns whether the session passes the subscriber filter. */
    boolean isEligible(RouterSession subscriber) {
        return filter.includes(subscriber);
    }

    /** Returns whether a receiver without a session passes the exclude and eligible lists. */
    boolean isEligible(Identity receiver) {
        return filter.lists().isEmpty() || filter.includes(receiver);
    }
}
