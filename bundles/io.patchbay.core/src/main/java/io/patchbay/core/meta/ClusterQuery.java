package io.patchbay.core.meta;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.remote.RemoteRealm;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * A scatter-gather of an internal query, to which every other node responds with a list. Confined
 * to the caller's event loop until it completes.
 */
final class ClusterQuery {
    private final RouterSession caller;
    private final List<List<?>> results = new ArrayList<>();
    private final TreeSet<String> unansweredNodes = new TreeSet<>();
    private int pendingCount;
    private final CompletableFuture<ClusterQuery> completion = new CompletableFuture<>();

    private ClusterQuery(RouterSession caller) {
        this.caller = caller;
    }

    /**
     * Sends the query to all peers. The stage completes immediately if there are none. Thread-safe.
     */
    static CompletionStage<ClusterQuery> send(
            RouterSession caller, Realm realm, Uri procedure, Payload arguments) {
        var query = new ClusterQuery(caller);
        RemoteRealm[] remoteRealms = realm.remoteRealms();
        if (remoteRealms.length == 0) {
            return CompletableFuture.completedStage(query);
        }
        var call = new Message.Call(0, Dict.EMPTY, procedure, arguments);
        caller.loopState().loop().execute(() -> query.start(remoteRealms, call));
        return query.completion;
    }

    private void start(RemoteRealm[] remoteRealms, Message.Call call) {
        EventLoopExecutor loop = caller.loopState().loop();
        EventLoopExecutor.Timer deadline =
                loop.schedule(this::onTimeout, ScatterGatherCall.TIMEOUT);
        completion.whenComplete((query, failure) -> deadline.cancel());
        for (RemoteRealm remoteRealm : remoteRealms) {
            unansweredNodes.add(remoteRealm.node());
        }
        pendingCount = remoteRealms.length;
        for (RemoteRealm remoteRealm : remoteRealms) {
            remoteRealm.query(
                    caller,
                    call,
                    response -> loop.execute(() -> onResponse(remoteRealm.node(), response)));
        }
    }

    /**
     * @param response the response, or {@code null} if the node has disconnected
     */
    private void onResponse(String node, @Nullable Message response) {
        if (completion.isDone()) {
            return;
        }
        if (response instanceof Message.Result result) {
            results.add((List<?>) result.payload().args().get(0));
        }
        if (!(response instanceof Message.Error)) {
            unansweredNodes.remove(node);
        }
        if (--pendingCount == 0) {
            completion.complete(this);
        }
    }

    private static List<Long> numbers(List<?> response) {
        return response.stream().map(number -> ((Number) number).longValue()).toList();
    }

    private void onTimeout() {
        caller.counters().queryTimeouts.add(unansweredNodes.size());
        completion.complete(this);
    }

    /** Returns the concatenated results, in unspecified node order. */
    Stream<?> values() {
        return results.stream().flatMap(List::stream);
    }

    /** Returns each node's result as a list of numbers, in unspecified node order. */
    List<List<Long>> numericResults() {
        return results.stream().map(ClusterQuery::numbers).toList();
    }

    /** Returns the local results followed by the remote ones. */
    Stream<Long> mergeWith(List<Long> localResults) {
        return Stream.concat(Stream.of(localResults), numericResults().stream())
                .flatMap(List::stream);
    }

    /** Returns the names of the nodes that timed out or responded with an error. */
    Set<String> unansweredNodes() {
        return unansweredNodes;
    }

    /** Adds the names of any nodes without a result to the response's keyword arguments. */
    Payload mergeWith(Payload response) {
        return unansweredNodes.isEmpty()
                ? response
                : Payload.of(
                        response.args(),
                        Map.of(ScatterGatherCall.UNANSWERED_NODES, List.copyOf(unansweredNodes)));
    }
}
