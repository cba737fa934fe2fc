package io.patchbay.core.meta;

import io.patchbay.api.management.NodeResults;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.remote.RemoteRealm;
import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.SendFailure;
import io.patchbay.core.session.SessionMemory;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Sends a request of the WAMP meta API to all peers and gathers their responses until a timeout.
 * Confined to the caller's event loop until it completes, and read-only afterwards.
 */
final class ScatterGather {
    private static final Logger LOG = LoggerFactory.getLogger(ScatterGather.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final String LOCAL_NODE = "";

    /** Larger results are decoded and merged off the event loop. */
    private static final int MAX_INLINE_MERGE_BYTES = 128 * 1024;

    /** Errors that are ignored if another node returns a result. */
    private static final Set<Uri> NOT_FOUND_ERRORS =
            Set.of(
                    WampError.NO_SUCH_SESSION,
                    WampError.NO_SUCH_REGISTRATION,
                    WampError.NO_SUCH_SUBSCRIPTION);

    private final RouterSession caller;
    private final @Nullable MergeStrategy strategy; // null for a query
    private final Consumer<ScatterGather> onComplete;
    private final List<String> pendingNodes = new ArrayList<>();

    /** The nodes that could not be asked, although their sessions still count. */
    private final List<String> unreachableNodes = new ArrayList<>();

    private final List<Payload> results = new ArrayList<>();

    /** The decoded results of a {@link #query}. */
    private final List<List<?>> lists = new ArrayList<>();

    /** Charges the results to the caller until they have been used. */
    private final DecodeBudget budget;

    private Message.@Nullable Error errorResponse;

    /** The timeout, which is {@code null} unless responses are awaited. */
    private EventLoopExecutor.@Nullable Timer deadline;

    private ScatterGather(
            RouterSession caller,
            @Nullable MergeStrategy strategy,
            Consumer<ScatterGather> onComplete) {
        this.caller = caller;
        this.strategy = strategy;
        this.budget = caller.openDecodeBudget(Long.MAX_VALUE);
        this.onComplete = onComplete;
    }

    /**
     * Sends an internal query, to which each peer responds with a list. The stage completes
     * immediately if there are no peers. Thread-safe.
     */
    private static CompletionStage<ScatterGather> query(
            RouterSession caller, Realm realm, Uri procedure, Payload arguments) {
        var completion = new CompletableFuture<ScatterGather>();
        var gather =
                new ScatterGather(
                        caller,
                        null,
                        responses -> {
                            completion.complete(responses);
                            responses.release();
                        });
        RemoteRealm[] peers = realm.remoteRealms();
        if (peers.length == 0) {
            completion.complete(gather);
        } else {
            caller.loop().execute(() -> gather.scatter(peers, procedure, arguments));
        }
        return completion;
    }

    /**
     * Sends an internal query for a meta call, and pauses the caller until the callback runs on its
     * event loop. The callback may throw {@link MetaCallException}.
     */
    static void query(
            MetaCall call,
            Realm realm,
            Uri procedure,
            Object argument,
            Consumer<ScatterGather> callback) {
        Runnable resume = call.caller().suspend();
        Consumer<ScatterGather> onComplete =
                responses -> {
                    resume.run();
                    try {
                        callback.accept(responses);
                    } catch (MetaCallException e) {
                        call.reject(e.error, String.valueOf(e.getMessage()));
                    }
                };
        query(call.caller(), realm, procedure, Payload.of(argument)).thenAccept(onComplete);
    }

    /**
     * Runs a meta call on the peers and this node, and sends the merged result to the caller. Nodes
     * that time out are listed in the response details.
     */
    static void call(
            MetaCall original,
            Message.Call call,
            MergeStrategy strategy,
            int limit,
            RemoteRealm[] peers,
            MetaProcedure local) {
        RouterSession caller = original.caller();
        long request = call.request();
        Runnable resume = caller.suspend();
        Consumer<ScatterGather> onComplete =
                responses -> {
                    original.end();
                    responses.respond(request, strategy, limit, resume);
                };
        var gather = new ScatterGather(caller, strategy, onComplete);
        gather.scatter(peers, call.procedure(), call.payload().detach());
        gather.pendingNodes.add(LOCAL_NODE);
        Consumer<Message.ToClient> reply = response -> gather.onResponse(LOCAL_NODE, response);
        MetaCall.invoke(
                local, SurrogateSession.open(caller, SurrogateSession.NODE_IDENTITY, reply), call);
    }

    private void scatter(RemoteRealm[] peers, Uri procedure, Payload arguments) {
        EventLoopExecutor loop = caller.loop();
        deadline = loop.schedule(this::complete, TIMEOUT);
        var request = new Message.Call(0, Dict.EMPTY, procedure, arguments);
        for (RemoteRealm peer : peers) {
            pendingNodes.add(peer.node());
            peer.query(caller, request, response -> loop.execute(() -> onResponse(peer, response)));
        }
    }

    private void onResponse(RemoteRealm peer, @Nullable Message response) {
        if (response == null && deadline != null && !peer.isLost()) {
            unreachableNodes.add(peer.node());
        }
        onResponse(peer.node(), response);
    }

    /**
     * @param response the response, or {@code null} if the node has disconnected
     */
    private void onResponse(String node, @Nullable Message response) {
        if (deadline == null) {
            return;
        }
        if (response instanceof Message.Result result) {
            addResult(result.payload());
            if (strategy == MergeStrategy.ANY) {
                pendingNodes.clear();
                unreachableNodes.clear();
            }
        } else if (response instanceof Message.Error error) {
            if (errorResponse == null || NOT_FOUND_ERRORS.contains(errorResponse.error())) {
                errorResponse = error;
            }
        }
        pendingNodes.remove(node);
        if (pendingNodes.isEmpty()) {
            complete();
        }
    }

    private void addResult(Payload result) {
        try {
            if (strategy == null) {
                lists.add((List<?>) result.decode(budget).args().get(0));
            } else {
                budget.charge(result.heapSize());
                results.add(result.detach());
            }
        } catch (DecodeLimitException e) {
            errorResponse = exhausted(1);
        }
    }

    private static Message.Error exhausted(long request) {
        return Message.Error.of(
                Message.CALL, request, WampError.UNAVAILABLE, SessionMemory.EXHAUSTED);
    }

    /** The query to a node that has not responded still references this object. */
    private void release() {
        results.clear();
        budget.close();
    }

    private void complete() {
        if (deadline != null) {
            deadline.cancel();
            deadline = null;
            caller.counters().queryTimeouts.add(pendingNodes.size());
            onComplete.accept(this);
        }
    }

    private void respond(long request, MergeStrategy strategy, int limit, Runnable resume) {
        List<String> nodes =
                Stream.concat(pendingNodes.stream(), unreachableNodes.stream()).toList();
        Dict details = nodes.isEmpty() ? Dict.EMPTY : Dict.of(NodeResults.UNANSWERED, nodes);
        Consumer<Message.ToClient> send =
                response -> {
                    resume.run();
                    release();
                    if (!caller.send(response)) {
                        var failure = SendFailure.of(caller, MetaCall.TOO_LARGE);
                        caller.send(
                                new Message.Error(
                                        Message.CALL,
                                        request,
                                        details,
                                        failure.error(),
                                        Payload.of(failure.text())));
                    }
                };
        if (budget.usedBytes() <= MAX_INLINE_MERGE_BYTES) {
            send.accept(merge(request, details, strategy, limit));
        } else {
            CompletableFuture.supplyAsync(() -> merge(request, details, strategy, limit))
                    .exceptionally(failure -> mergeFailed(request, failure))
                    .thenAcceptAsync(send, caller.loop());
        }
    }

    private Message.ToClient mergeFailed(long request, Throwable cause) {
        caller.counters().internalErrors.increment();
        LOG.error("Failed to merge the results of a meta procedure for {}", caller, cause);
        String text = "the results of the nodes cannot be merged";
        return Message.Error.of(Message.CALL, request, WampError.UNAVAILABLE, text);
    }

    private Message.ToClient merge(long request, Dict details, MergeStrategy strategy, int limit) {
        Message.Error failure = errorResponse;
        if (failure != null && (results.isEmpty() || !NOT_FOUND_ERRORS.contains(failure.error()))) {
            return new Message.Error(
                    Message.CALL, request, details, failure.error(), failure.payload());
        }
        try {
            return new Message.Result(request, details, strategy.merge(results, limit, budget));
        } catch (DecodeLimitException e) {
            return exhausted(request);
        } catch (MetaCallException e) {
            return Message.Error.of(Message.CALL, request, e.error, String.valueOf(e.getMessage()));
        }
    }

    /** Returns the concatenated results, in unspecified node order. */
    Stream<?> values() {
        return lists.stream().flatMap(List::stream);
    }
}
