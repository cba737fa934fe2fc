package io.patchbay.relay.link;

import io.patchbay.client.WampClient;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.DecodeBudget;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.Executor;

/**
 * The WAMP client of a relay in the local or remote realm. Reused across sessions. Confined to the
 * link's event loop.
 */
final class RelayClient extends WampClient {
    private static final int MAX_ENDED_INVOCATIONS = 1024;

    /** Limits the memory for a router that reads events but does not acknowledge them. */
    static final int MAX_UNACKNOWLEDGED_EVENTS = 16_384;

    /** The progressive invocations that ended before their last chunk, oldest first. */
    private final SequencedSet<Long> endedInvocations = new LinkedHashSet<>();

    private final MemoryBudget memory;
    private RouterFeatures features = RouterFeatures.ALL;
    private long generation;
    private int unacknowledgedEvents;

    RelayClient(Executor loop, MemoryBudget memory) {
        super(loop);
        this.memory = memory;
    }

    /** Opens a budget for a payload that the relay reads itself. It must be closed. */
    DecodeBudget openDecodeBudget() {
        return memory.openDecodeBudget("a relay", DecodeBudget.DEFAULT_LIMIT_BYTES);
    }

    @Override
    public List<ResponseHandler> close() {
        unacknowledgedEvents = 0;
        generation++;
        endedInvocations.clear();
        return super.close();
    }

    /** Returns a number that changes with each session. */
    long generation() {
        return generation;
    }

    /** Records that chunks of an invocation may still arrive, and must not start a new call. */
    void ignoreChunksOf(long invocation) {
        endedInvocations.add(invocation);
        if (endedInvocations.size() > MAX_ENDED_INVOCATIONS) {
            endedInvocations.removeFirst();
        }
    }

    boolean ignoresChunksOf(long invocation) {
        return !endedInvocations.isEmpty() && endedInvocations.contains(invocation);
    }

    /** Returns the calls forwarded to this router that have not completed. */
    List<ForwardedCall> pendingCalls() {
        return pendingRequests().stream()
                .filter(ForwardedCall.class::isInstance)
                .map(ForwardedCall.class::cast)
                .toList();
    }

    RouterFeatures features() {
        return features;
    }

    void setFeatures(RouterFeatures features) {
        this.features = features;
    }

    /** Calls a procedure, such as a meta procedure, on the relay's own behalf. */
    void callProcedure(String procedure, Payload payload, ResponseHandler onResponse) {
        request(id -> new Message.Call(id, Dict.EMPTY, Uri.of(procedure), payload), onResponse);
    }

    /** Subscribes to a topic on the relay's own behalf. */
    void subscribe(Uri topic, EntryHandler handler, ResponseHandler onResponse) {
        request(id -> new Message.Subscribe(id, Dict.EMPTY, topic), handler, onResponse);
    }

    /**
     * Publishes an event with an acknowledgement, without which a rejection would go unnoticed.
     *
     * @param onResponse receives PUBLISHED or ERROR, unless too many events await theirs
     * @return {@code false} if the message exceeds the router's size limit
     */
    boolean publish(Dict options, Uri topic, Payload payload, ResponseHandler onResponse) {
        if (unacknowledgedEvents >= MAX_UNACKNOWLEDGED_EVENTS) {
            return request(id -> new Message.Publish(id, options, topic, payload), null);
        }
        unacknowledgedEvents++;
        Dict acknowledged = options.with("acknowledge", true);
        ResponseHandler counting =
                response -> {
                    unacknowledgedEvents--;
                    onResponse.onResponse(response);
                };
        if (request(id -> new Message.Publish(id, acknowledged, topic, payload), counting)) {
            return true;
        }
        unacknowledgedEvents--;
        return false;
    }
}
