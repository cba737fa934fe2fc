package io.patchbay.core.meta;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.remote.RemoteRealm;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Sends a meta call to all nodes and merges their results. Nodes that time out are listed in the
 * response details. Confined to the caller's event loop.
 */
final class ScatterGatherCall {
    static final Duration TIMEOUT = Duration.ofSeconds(3);
    static final String UNANSWERED_NODES = "x_unanswered";

    /** Errors that are ignored if another node returns a result. */
    private static final Set<Uri> NOT_FOUND_ERRORS =
            Set.of(
                    WampError.NO_SUCH_SESSION,
                    WampError.NO_SUCH_REGISTRATION,
                    WampError.NO_SUCH_SUBSCRIPTION);

    private final RouterSession caller;
    private final Message.Call call;
    private final MergeStrategy mergeStrategy;
    private final Page page;
    private final Set<String> pendingNodes = new LinkedHashSet<>();
    private final List<Payload> results = new ArrayList<>();
    private final Runnable resume;
    private final EventLoopExecutor.Timer deadline;
    private Message.@Nullable Error errorResponse;
    private boolean isComplete;

    private ScatterGatherCall(
            RouterSession caller, Message.Call call, MergeStrategy mergeStrategy, Page page) {
        this.caller = caller;
        this.call = call;
        this.mergeStrategy = mergeStrategy;
        this.page = page;
        this.resume = caller.suspend();
        this.deadline = caller.loopState().loop().schedule(this::complete, TIMEOUT);
    }

    /**
     * @param localQuery runs the call on this node
     */
    static void start(
            RouterSession caller,
            Message.Call call,
            MergeStrategy mergeStrategy,
            Page page,
            RemoteRealm[] remoteRealms,
            LocalQuery localQuery) {
        var scatterGather = new ScatterGatherCall(caller, call, mergeStrategy, page);
        Arrays.stream(remoteRealms).map(RemoteRealm::node).forEach(scatterGather.pendingNodes::add);
        scatterGather.pendingNodes.add("");
        var detached =
                new Message.Call(
                        call.request(), Dict.EMPTY, call.procedure(), call.payload().detach());
        for (RemoteRealm remoteRealm : remoteRealms) {
            remoteRealm.query(
                    caller,
                    detached,
                    response ->
                            caller.loopState()
                                    .loop()
                                    .execute(
                                            () ->
                                                    scatterGather.onResponse(
                                                            remoteRealm.node(), response)));
        }
        localQuery.execute(response -> scatterGather.onResponse("", response));
    }

    /** The part of the call that runs on this node. */
    interface LocalQuery {
        void execute(Consumer<Message.ToClient> callback);
    }

    /**
     * @param response the response, or {@code null} if the node has disconnected
     */
    private void onResponse(String node, @Nullable Message response) {
        pendingNodes.remove(node);
        if (response instanceof Message.Result result) {
            results.add(result.payload().detach());
        } else if (response instanceof Message.Error error
                && (errorResponse == null || NOT_FOUND_ERRORS.contains(errorResponse.error()))) {
            errorResponse = error;
        }
        if (pendingNodes.isEmpty() || hasDefinitiveResult()) {
            complete();
        }
    }

    private boolean hasDefinitiveResult() {
        return mergeStrategy == MergeStrategy.ANY && !results.isEmpty();
    }

    private void complete() {
        if (isComplete) {
            return;
        }
        isComplete = true;
        deadline.cancel();
        resume.run();
        if (!hasDefinitiveResult()) {
            caller.counters().queryTimeouts.add(pendingNodes.size());
        }
        Dict details =
                pendingNodes.isEmpty() || hasDefinitiveResult()
                        ? Dict.EMPTY
                        : Dict.of(UNANSWERED_NODES, List.copyOf(pendingNodes));
        if (!caller.send(buildResponse(details))) {
            caller.send(
                    error(
                            details,
                            WampError.PAYLOAD_SIZE_EXCEEDED,
                            Payload.of(MetaCall.TOO_LARGE)));
        }
    }

    private Message.ToClient buildResponse(Dict details) {
        Message.Error failure = errorResponse;
        if (failure != null && (results.isEmpty() || !NOT_FOUND_ERRORS.contains(failure.error()))) {
            return error(details, failure.error(), failure.payload());
        }
        try {
            return new Message.Result(call.request(), details, mergeStrategy.merge(results, page));
        } catch (DecodeLimitException e) {
            return error(
                    details,
                    WampError.PAYLOAD_SIZE_EXCEEDED,
                    Payload.of("the decoded result is too large"));
        }
    }

    private Message.Error error(Dict details, Uri error, Payload payload) {
        return new Message.Error(Message.CALL, call.request(), details, error, payload);
    }
}
