package io.patchbay.relay.link;

import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;

/**
 * Forwards calls and events in one direction, preserving their order. Confined to the link's event
 * loop.
 */
final class MessageForwarder {
    /** The size of the direct-mapped cache of recent publication IDs, indexed by their low bits. */
    private static final int DEDUPLICATION_SLOTS = 1024;

    private final RelayClient source;
    private final RelayClient target;
    private final ForwardingOptions forwardingOptions;
    private final OfflineBuffer offlineBuffer;
    private final Executor loop;
    private final RelayCounters counters;
    private final LongAdder calls;
    private final LongAdder events;
    private final RejectionLog rejectionLog;
    private final long[] recentPublications = new long[DEDUPLICATION_SLOTS];

    /**
     * Caches the last URI parsed from message details, because consecutive messages often share it.
     */
    private Uri lastUri = Uri.of("");

    /**
     * Creates a forwarder.
     *
     * @param offlineBuffer buffers messages while the target is disconnected
     */
    MessageForwarder(
            RelayClient source,
            RelayClient target,
            ForwardingOptions forwardingOptions,
            OfflineBuffer offlineBuffer,
            Executor loop,
            RelayCounters counters,
            LongAdder calls,
            LongAdder events,
            RejectionLog rejectionLog) {
        this.source = source;
        this.target = target;
        this.forwardingOptions = forwardingOptions;
        this.offlineBuffer = offlineBuffer;
        this.loop = loop;
        this.counters = counters;
        this.calls = calls;
        this.events = events;
        this.rejectionLog = rejectionLog;
    }

    RelayClient source() {
        return source;
    }

    RelayClient target() {
        return target;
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

    /** Forwards an event once, even if it matches several subscriptions. */
    void forwardEvent(Uri pattern, MatchPolicy match, boolean isRetained, Message.Event event) {
        Uri topic = resolveUri(pattern, match, event.details(), "topic");
        if (topic == null
                || topic.equals(RelayElection.TOPIC)
                || isDuplicate(event.publication())) {
            return;
        }
        Dict options = forwardingOptions.forRequest(event.details(), "publisher");
        if (options == null) {
            counters.looped.increment();
            return;
        }
        Dict effectiveOptions = isRetained ? options.with("retain", true) : options;
        if (!offlineBuffer.isBuffering()) {
            publish(effectiveOptions, topic, event.payload());
        } else {
            Payload detached = event.payload().detach();
            if (!offlineBuffer.offer(
                    detached.length(), () -> publish(effectiveOptions, topic, detached))) {
                counters.dropped.increment();
            }
        }
    }

    private boolean isDuplicate(long publication) {
        if (!source.hasMultipleSubscriptions()) {
            return false;
        }
        int slot = (int) (publication & DEDUPLICATION_SLOTS - 1);
        boolean isDuplicate = recentPublications[slot] == publication;
        recentPublications[slot] = publication;
        return isDuplicate;
    }

    private void publish(Dict options, Uri topic, Payload payload) {
        events.increment();
        boolean isSent =
                target.publish(
                        options,
                        topic,
                        payload,
                        error -> {
                            counters.rejected.increment();
                            rejectionLog.add("publishing to " + topic, error);
                        });
        if (!isSent) {
            counters.dropped.increment();
        }
    }

    /** Forwards an invocation as a new call or as the next chunk of a progressive call. */
    void forwardInvocation(Uri pattern, MatchPolicy match, Message.Invocation invocation) {
        Dict details = invocation.details();
        Uri procedure = resolveUri(pattern, match, details, "procedure");
        ForwardedCall existing = source.findInvocation(invocation.request());
        if (existing != null) {
            continueProgressiveCall(existing, procedure, invocation);
            return;
        }
        var forwardedCall = new ForwardedCall(source, invocation.request(), target, loop);
        source.addInvocation(invocation.request(), forwardedCall);
        Dict options = forwardingOptions.forRequest(details, "caller");
        if (procedure == null || options == null) {
            if (options == null) {
                counters.looped.increment();
            }
            forwardedCall.reject(
                    WampError.NO_SUCH_PROCEDURE,
                    "the procedure is not registered on either side of the relay");
            return;
        }
        Dict effectiveOptions = details.isEmpty() ? options : withProgressOptions(options, details);
        if (!offlineBuffer.isBuffering()) {
            sendCall(forwardedCall, effectiveOptions, procedure, invocation.payload());
        } else {
            Payload detached = invocation.payload().detach();
            if (!offlineBuffer.offer(
                    detached.length(),
                    () -> sendCall(forwardedCall, effectiveOptions, procedure, detached))) {
                forwardedCall.reject(
                        WampError.UNAVAILABLE,
                        "the remote router is not connected and the relay buffer is full");
            }
        }
    }

    private static Dict withProgressOptions(Dict options, Dict details) {
        Dict effectiveOptions = options;
        if (details.bool("receive_progress", false)) {
            effectiveOptions = effectiveOptions.with("receive_progress", true);
        }
        return details.bool("progress", false)
                ? effectiveOptions.with("progress", true)
                : effectiveOptions;
    }

    private void sendCall(
            ForwardedCall forwardedCall, Dict options, Uri procedure, Payload payload) {
        if (forwardedCall.isDone()) {
            return; // canceled while buffered
        }
        calls.increment();
        if (!target.call(forwardedCall, options, procedure, payload)) {
            forwardedCall.reject(
                    WampError.PAYLOAD_SIZE_EXCEEDED,
                    "the call exceeds the remote router's maximum message size");
        }
    }

    private void continueProgressiveCall(
            ForwardedCall forwardedCall, @Nullable Uri procedure, Message.Invocation invocation) {
        boolean isProgress = invocation.details().bool("progress", false);
        // the call is buffered, and further chunks cannot be
        if (procedure == null || forwardedCall.callId() == 0) {
            forwardedCall.reject(WampError.UNAVAILABLE, "the remote router is not connected");
        } else {
            Dict options = isProgress ? Dict.of("progress", true) : Dict.EMPTY;
            target.send(
                    new Message.Call(
                            forwardedCall.callId(), options, procedure, invocation.payload()));
        }
    }
}
