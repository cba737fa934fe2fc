package io.patchbay.traffic;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;

/**
 * Answers queries on the worker thread, so that a scan of all sessions delays no message.
 * Thread-safe.
 */
final class QueryWorker {

    private static final int MAX_QUEUED_PER_REALM = 16;

    private final Executor worker;
    private final Map<Uri, Integer> queued = new ConcurrentHashMap<>();

    QueryWorker(Executor worker) {
        this.worker = worker;
    }

    /**
     * @param handler receives the realm and the arguments that {@link QueryAggregator} has parsed
     */
    <T> CompletionStage<T> answer(ManagementCall call, BiFunction<Uri, Dict, T> handler) {
        Uri realm = call.realm();
        if (queued.merge(realm, 1, Integer::sum) > MAX_QUEUED_PER_REALM) {
            release(realm);
            throw ManagementError.exception(
                    ManagementError.TOO_MANY_REQUESTS, "too many traffic queries are queued");
        }
        // Unlike supplyAsync, this fails the stage instead of the caller if the worker has stopped.
        return CompletableFuture.completedStage(Dict.of(call.arguments()))
                .thenApplyAsync(
                        arguments -> {
                            release(realm);
                            return handler.apply(realm, arguments);
                        },
                        worker);
    }

    private void release(Uri realm) {
        queued.computeIfPresent(realm, (key, count) -> count == 1 ? null : count - 1);
    }
}
