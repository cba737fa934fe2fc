package io.patchbay.relay.link;

import io.patchbay.client.WampClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import java.util.concurrent.Executor;

/**
 * An invocation received from one router and forwarded as a call to the other. Confined to the
 * link's event loop.
 */
final class ForwardedCall implements WampClient.ResponseHandler, WampClient.InterruptHandler {
    private static final String KILL = "kill";
    private static final Dict KILL_NO_WAIT = Dict.of("mode", "killnowait");

    private final RelayClient source;
    private final long invocationId;
    private final RelayClient target;
    private final Executor loop;
    private long callId;
    private boolean isDone;
    private boolean expectsChunks;

    /**
     * Creates a forwarded call.
     *
     * @param invocationId the INVOCATION.Request ID on the source router
     */
    ForwardedCall(RelayClient source, long invocationId, RelayClient target, Executor loop) {
        this.source = source;
        this.invocationId = invocationId;
        this.target = target;
        this.loop = loop;
    }

    /** Sends the call, or returns {@code false} if it exceeds the target router's size limit. */
    boolean send(Dict options, Uri procedure, Payload payload) {
        return target.request(
                id -> {
                    callId = id;
                    return new Message.Call(id, options, procedure, payload);
                },
                this);
    }

    /** Records whether the caller has announced another chunk. */
    void setExpectsChunks(boolean expectsChunks) {
        this.expectsChunks = expectsChunks;
    }

    /** Returns the CALL.Request ID on the target router, or 0 if the call has not been sent. */
    long callId() {
        return callId;
    }

    /** Returns whether the call has completed or was canceled. */
    boolean isDone() {
        return isDone;
    }

    @Override
    public void onResponse(Message response) {
        complete();
        if (response instanceof Message.Error error) {
            forwardError(error);
        } else {
            forwardResult((Message.Result) response);
        }
    }

    @Override
    public void onProgress(Message.Result result) {
        forwardResult(result);
    }

    private void forwardResult(Message.Result result) {
        Dict options = ForwardingOptions.forChunk(result.details());
        if (!source.features().acceptsResponse(options)) {
            abort(
                    WampError.FEATURE_NOT_SUPPORTED,
                    "the caller's router does not support payload passthru mode");
        } else if (!source.send(new Message.Yield(invocationId, options, result.payload()))) {
            abort(
                    WampError.PAYLOAD_SIZE_EXCEEDED,
                    "the result exceeds the maximum message size of the caller's router");
        }
    }

    private void forwardError(Message.Error error) {
        Dict details = error.details().custom();
        if (!source.features().acceptsResponse(details)) {
            sendError(error.error(), "the caller's router does not support payload passthru mode");
        } else if (!sendError(details, error.error(), error.payload())) {
            sendError(
                    error.error(),
                    "the error payload exceeds the maximum message size of the caller's router");
        }
    }

    private void complete() {
        isDone = true;
        source.removeInvocation(invocationId);
        if (expectsChunks) {
            source.ignoreChunksOf(invocationId);
        }
    }

    /** Fails the call, and cancels it if the callee is still working on it. */
    void abort(Uri error, String message) {
        if (!isDone) {
            cancel();
        }
        reject(error, message);
    }

    /**
     * Forwards an INTERRUPT as CANCEL. Fails the call locally if it is still buffered or the target
     * does not support canceling.
     */
    @Override
    public void onInterrupt(Dict options) {
        if (canCancel()) {
            boolean isKill = KILL.equals(options.string("mode"));
            target.send(new Message.Cancel(callId, isKill ? Dict.of("mode", KILL) : KILL_NO_WAIT));
        } else {
            target.removeRequest(callId);
            reject(WampError.CANCELED, "the call was canceled");
        }
    }

    /** Fails the call because the target router has disconnected. */
    void failOnDisconnect() {
        complete();
        sendError(WampError.UNAVAILABLE, "the connection to the remote router was lost");
    }

    /** Cancels the call on the target router and ignores its response. */
    void cancel() {
        isDone = true;
        target.removeRequest(callId);
        if (canCancel()) {
            target.send(new Message.Cancel(callId, KILL_NO_WAIT));
        }
    }

    private boolean canCancel() {
        return callId != 0 && target.features().hasDealer("call_canceling");
    }

    /**
     * Fails the call in a later task, because the source router may not have recorded the
     * invocation yet.
     */
    void reject(Uri error, String message) {
        complete();
        loop.execute(() -> sendError(error, message));
    }

    private void sendError(Uri error, String message) {
        sendError(Dict.EMPTY, error, Payload.of(message));
    }

    private boolean sendError(Dict details, Uri error, Payload payload) {
        return source.send(
                new Message.Error(Message.INVOCATION, invocationId, details, error, payload));
    }
}
