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
import java.util.function.Consumer;

/**
 * The WAMP client of a relay in the local or remote realm. Reused across sessions. Confined to the
 * link's event loop.
 */
final class RelayClient extends WampClient {
    private static final int MAX_ENDED_INVOCATIONS = 1024;

    /** The progressive invocations that ended before their last chunk, oldest first. */
    private final SequencedSet<Long> endedInvocations = new LinkedHashSet<>();

    private final MemoryBudget memory;
    private RouterFeatures features = RouterFeatures.ALL;
    private long generation;
    private boolean isPublishAckPending;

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
        isPublishAckPending = false;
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
     * Publishes an event. Requests an acknowledgement for one event at a time, which detects
     * rejections without a response for every event.
     *
     * @param onRejected receives the ERROR if this event is sampled and rejected
     * @return {@code false} if the message exceeds the router's size limit
     */
    boolean publish(Dict options, Uri topic, Payload payload, Consumer<Message.Error> onRejected) {
        if (isPublishAckPending) {
            return request(id -> new Message.Publish(id, options, topic, payload), null);
        }
        isPublishAckPending = true;
        Dict acknowledged = options.with("acknowledge", true);
        ResponseHandler onResponse =
                response -> {
                    isPublishAckPending = false;
                    if (response instanceof Message.Error error) {
                        onRejected.accept(error);
                    }
                };
        if (request(id -> new Message.Publish(id, acknowledged, topic, payload), onResponse)) {
            return true;
        }
        isPublishAckPending = false;
        return false;
    }
}
