package io.patchbay.relay.link;

import io.patchbay.spi.relay.RelayOptions;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * Forwards calls and events in one direction, preserving their order. Confined to the link's event
 * loop.
 */
final class MessageForwarder {
    private static final String PUBLISHING = "publishing to ";

    /** The size of the direct-mapped cache of recent publication IDs, indexed by their low bits. */
    private static final int DEDUPLICATION_SLOTS = 1024;

    /** The subject of rejected copies in the {@link RejectionLog}. */
    static final String COPYING = "copying retained events (permission patchbay.relay)";

    private final RelayClient source;
    private final RelayClient target;
    private final OfflineBuffer offlineBuffer;
    private final RelayCounters.Traffic traffic;
    private final Shared shared;
    private final long[] recentPublications = new long[DEDUPLICATION_SLOTS];

    /**
     * Caches the last URI parsed from message details, because consecutive messages often share it.
     */
    private Uri lastUri = Uri.of("");

    /** The objects that both directions of a realm link share. */
    record Shared(
            Executor loop,
            ForwardingOptions options,
            RelayCounters counters,
            RejectionLog rejections) {}

    /**
     * Creates a forwarder.
     *
     * @param offlineBuffer buffers messages while the target is disconnected
     */
    MessageForwarder(
            RelayClient source,
            RelayClient target,
            OfflineBuffer offlineBuffer,
            RelayCounters.Traffic traffic,
            Shared shared) {
        this.source = source;
        this.target = target;
        this.offlineBuffer = offlineBuffer;
        this.traffic = traffic;
        this.shared = shared;
    }

    RelayClient source() {
        return source;
    }

    RejectionLog rejections() {
        return shared.rejections;
    }

    /**
     * Returns the concrete URI of a message, or {@code null} if the router sent a URI that is
     * reserved or does not match the pattern.
     */
    private @Nullable Uri resolveUri(Uri pattern, MatchPolicy match, Dict details, String key) {
        if (match == MatchPolicy.EXACT) {
            return pattern;
        }
        String text = details.string(key, "");
        if (!lastUri.toString().equals(text)) {
            lastUri = Uri.of(text);
        }
        return match.matches(pattern, lastUri) && !lastUri.isReserved() ? lastUri : null;
    }

    /** Returns whether both routers support copies of retained events. */
    boolean copiesRetainedEvents() {
        return source.features().copiesRetainedEvents() && target.features().copiesRetainedEvents();
    }

    /**
     * Forwards an event once, even if it matches several subscriptions.
     *
     * @param isRetained tests whether a route retains all events of a topic
     */
    void forwardEvent(
            Uri pattern, MatchPolicy match, Predicate<Uri> isRetained, Message.Event event) {
        Uri topic = resolveUri(pattern, match, event.details(), "topic");
        if (topic == null || topic.equals(RelayElection.TOPIC)) {
            return;
        }
        if (event.details().dict(RelayOptions.DETAIL).has(RelayOptions.RETAINED_AGE)) {
            copyRetained(topic, event);
            return;
        }
        if (isDuplicate(event.publication())) {
            return;
        }
        Dict options = shared.options.forPublish(event.details());
        if (options == null) {
            shared.counters.looped.increment();
            return;
        }
        Dict forwarded = isRetained.test(topic) ? options.with("retain", true) : options;
        if (!offlineBuffer.isBuffering()) {
            publish(forwarded, topic, event.payload());
        } else {
            Payload detached = event.payload().detach();
            if (!offlineBuffer.offer(
                    new Message.Publish(0, forwarded, topic, detached),
                    () -> publish(forwarded, topic, detached))) {
                shared.counters.dropped.increment();
            }
        }
    }

    /** Does not buffer the copy, because the relay requests all of them again after an outage. */
    private void copyRetained(Uri topic, Message.Event event) {
        Dict requested = shared.options.forPublish(event.details());
        if (requested == null || ForwardingOptions.hasNoEligibleSubscriber(requested)) {
            return;
        }
        Dict options = target.features().adaptPublish(requested);
        if (options == null || !copiesRetainedEvents() || offlineBuffer.isBuffering()) {
            return;
        }
        Dict acknowledged = options.with("acknowledge", true);
        if (!target.request(
                id -> new Message.Publish(id, acknowledged, topic, event.payload()),
                this::onCopied)) {
            shared.counters.dropped.increment();
        }
    }

    private void onCopied(Message response) {
        if (response instanceof Message.Error error) {
            shared.counters.rejected.increment();
            shared.rejections.add(COPYING, error.error());
        }
    }

    private boolean isDuplicate(long publication) {
        if (source.subscriptionCount() < 2) {
            return false;
        }
        int slot = (int) (publication & DEDUPLICATION_SLOTS - 1);
        boolean isDuplicate = recentPublications[slot] == publication;
        recentPublications[slot] = publication;
        return isDuplicate;
    }

    private void publish(Dict requested, Uri topic, Payload payload) {
        if (ForwardingOptions.hasNoEligibleSubscriber(requested)) {
            shared.counters.dropped.increment(); // Nexus would ignore the empty list
            return;
        }
        Dict options = target.features().adaptPublish(requested);
        if (options == null) {
            onRejected(topic, WampError.FEATURE_NOT_SUPPORTED);
            return;
        }
        traffic.events.increment();
        if (!target.publish(options, topic, payload, response -> onResponse(topic, response))) {
            shared.counters.dropped.increment();
        }
    }

    private void onResponse(Uri topic, Message response) {
        if (response instanceof Message.Error error) {
            onRejected(topic, error.error());
        } else if (!shared.rejections.isEmpty()) {
            shared.rejections.remove(PUBLISHING + topic);
        }
    }

    private void onRejected(Uri topic, Uri error) {
        shared.counters.rejected.increment();
        shared.rejections.add(PUBLISHING + topic, error);
    }

    /** Forwards an invocation as a new call or as the next chunk of a progressive call. */
    void forwardInvocation(Uri pattern, MatchPolicy match, Message.Invocation invocation) {
        Dict details = invocation.details();
        Uri procedure = resolveUri(pattern, match, details, "procedure");
        if (source.findInvocation(invocation.request()) instanceof ForwardedCall existing) {
            continueProgressiveCall(existing, procedure, invocation);
            return;
        }
        if (source.ignoresChunksOf(invocation.request())) {
            return;
        }
        var call = new ForwardedCall(source, invocation.request(), target, shared.loop);
        call.setExpectsChunks(details.bool("progress", false));
        source.addInvocation(invocation.request(), call);
        Dict options = shared.options.forCall(details);
        if (procedure == null || options == null) {
            if (options == null) {
                shared.counters.looped.increment();
            }
            call.reject(
                    WampError.NO_SUCH_PROCEDURE,
                    "the procedure is not registered on either side of the relay");
            return;
        }
        if (!offlineBuffer.isBuffering()) {
            sendCall(call, options, procedure, invocation.payload());
        } else {
            Payload detached = invocation.payload().detach();
            if (!offlineBuffer.offer(
                    new Message.Call(0, options, procedure, detached),
                    () -> sendCall(call, options, procedure, detached))) {
                call.reject(
                        WampError.UNAVAILABLE,
                        "the remote router is not connected and the relay buffer is full");
            }
        }
    }

    private void sendCall(ForwardedCall call, Dict requested, Uri procedure, Payload payload) {
        if (call.isDone()) {
            return; // canceled while buffered
        }
        Dict options = target.features().adaptCall(requested);
        if (options == null) {
            shared.counters.rejected.increment();
            call.reject(
                    WampError.FEATURE_NOT_SUPPORTED,
                    "the remote router does not support an option of the call");
            return;
        }
        traffic.calls.increment();
        if (!call.send(options, procedure, payload)) {
            call.reject(
                    WampError.PAYLOAD_SIZE_EXCEEDED,
                    "the call exceeds the remote router's maximum message size");
        }
    }

    private void continueProgressiveCall(
            ForwardedCall call, @Nullable Uri procedure, Message.Invocation invocation) {
        call.setExpectsChunks(invocation.details().bool("progress", false));
        // Only the first chunk of a call can be buffered.
        if (procedure == null || call.callId() == 0) {
            call.abort(WampError.UNAVAILABLE, "the remote router is not connected");
            return;
        }
        Dict options = ForwardingOptions.forChunk(invocation.details());
        if (!target.send(
                new Message.Call(call.callId(), options, procedure, invocation.payload()))) {
            call.abort(
                    WampError.PAYLOAD_SIZE_EXCEEDED,
                    "the call exceeds the remote router's maximum message size");
        }
    }
}
