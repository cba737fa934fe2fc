package io.patchbay.traffic;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.spi.cluster.NodeQueries;
import io.patchbay.spi.cluster.NodeQueries.Answers;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs the queries of this bundle on all nodes. Each node answers on its worker thread, so that a
 * scan of all sessions delays no message. Thread-safe.
 */
final class ClusterQueries {
    private static final int MAX_QUEUED_PER_REALM = 16;

    private final NodeQueries nodes;
    private final Executor worker;
    private final Map<Uri, Integer> queued = new ConcurrentHashMap<>();
    private final List<ListenerRegistration> registrations = new CopyOnWriteArrayList<>();

    ClusterQueries(NodeQueries nodes, Executor worker) {
        this.nodes = nodes;
        this.worker = worker;
    }

    /** Answers a query with a function that runs on the worker thread. */
    void answer(String name, BiFunction<Uri, Dict, Map<String, Object>> handler) {
        answerLater(
                name,
                (realm, arguments) ->
                        CompletableFuture.completedStage(handler.apply(realm, arguments)));
    }

    /** Like {@link #answer}, for a handler that only starts on the worker thread. */
    void answerLater(String name, NodeQueries.Handler handler) {
        registrations.add(
                nodes.register(
                        uriOf(name),
                        (realm, arguments) ->
                                submit(realm, () -> handler.answer(realm, arguments))));
    }

    private CompletionStage<Map<String, Object>> submit(
            Uri realm, Supplier<CompletionStage<Map<String, Object>>> task) {
        if (queued.merge(realm, 1, Integer::sum) > MAX_QUEUED_PER_REALM) {
            release(realm);
            return CompletableFuture.failedStage(
                    ManagementError.exception(
                            ManagementError.TOO_MANY_REQUESTS,
                            "too many traffic queries are queued"));
        }
        // Unlike supplyAsync, this fails the stage instead of the caller if the worker has stopped.
        return CompletableFuture.completedStage(task)
                .thenComposeAsync(
                        queuedTask -> {
                            release(realm);
                            return queuedTask.get();
                        },
                        worker);
    }

    private void release(Uri realm) {
        queued.computeIfPresent(realm, (key, count) -> count == 1 ? null : count - 1);
    }

    /**
     * Asks all nodes about the realm of a call, and returns the merged result with the nodes that
     * did not answer.
     *
     * @param merge runs on the worker thread
     */
    CompletionStage<Map<String, Object>> ask(
            ManagementCall call,
            String name,
            Map<String, Object> arguments,
            Function<Answers, Map<String, Object>> merge) {
        return nodes.askAll(call.caller(), call.realm(), uriOf(name), arguments)
                .thenApplyAsync(
                        answers -> {
                            var result = new LinkedHashMap<>(merge.apply(answers));
                            result.putIfAbsent(Rows.UNANSWERED, answers.unanswered());
                            return result;
                        },
                        worker);
    }

    private static Uri uriOf(String name) {
        return Uri.of("bondy." + name);
    }

    void close() {
        registrations.forEach(ListenerRegistration::close);
    }
}
