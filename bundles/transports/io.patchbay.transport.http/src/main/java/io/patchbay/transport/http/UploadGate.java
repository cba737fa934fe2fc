package io.patchbay.transport.http;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.net.LargeMessageLimiter;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.memory.NodeMemory;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Lets the large send requests of a realm wait in their sockets, so that a burst of them slows the
 * clients down instead of exhausting the realm's memory for input. Thread-safe.
 */
final class UploadGate {
    private static final int SMALL_BODY_BYTES = 8 * 1024;

    /** The part of a realm's memory for input that admitted bodies may take. */
    private static final int BUDGET_DIVISOR = 8;

    /** Limits how much one large body delays the others. */
    private static final int MIN_CONCURRENT_BODIES = 8;

    /** A body that takes longer to arrive, or then to be routed, no longer keeps others waiting. */
    private static final long SLOW_BODY_MILLIS = 1000;

    private static final long SLOW_ROUTING_MILLIS = 5000;

    /** The connections that have a request in the gate. Their further requests skip it. */
    private final Set<HttpWampConnection> queued = ConcurrentHashMap.newKeySet();

    private final Map<MemoryBudget, LargeMessageLimiter> limiters =
            Collections.synchronizedMap(new WeakHashMap<>());

    /** Returns whether a request has a large body that has not been read. */
    static boolean appliesTo(HttpRequest request) {
        return request.body().length == 0 && contentLength(request) > SMALL_BODY_BYTES;
    }

    private static int contentLength(HttpRequest request) {
        List<String> header = request.header("content-length");
        return header.isEmpty()
                ? 0
                : Math.clamp(Long.parseLong(header.getFirst().strip()), 0, Integer.MAX_VALUE);
    }

    /** Reads the body of a streamed request when there is room, and passes the whole request on. */
    CompletionStage<HttpResponse> admit(
            HttpRequest head,
            HttpWampConnection connection,
            Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
        var admitted = new CompletableFuture<Boolean>();
        CompletableFuture<byte[]> body = admitted.thenCompose(it -> head.exchange().readBody());
        CompletableFuture<HttpResponse> response =
                body.thenCompose(it -> handler.apply(head.withBody(it)));
        if (!queued.add(connection)) {
            admitted.complete(true);
            return response;
        }
        MemoryBudget input = NodeMemory.SHARED.realm(connection.realm()).input();
        long limit = input.limit() / BUDGET_DIVISOR;
        LargeMessageLimiter limiter =
                limiters.computeIfAbsent(input, it -> new LargeMessageLimiter(limit));
        int bytes = (int) Math.min(contentLength(head), limit / MIN_CONCURRENT_BODIES);
        admitted.thenCompose(it -> within(SLOW_BODY_MILLIS, body))
                .thenCompose(it -> within(SLOW_ROUTING_MILLIS, response))
                .whenComplete(
                        (result, failure) -> {
                            queued.remove(connection);
                            limiter.release(bytes);
                        });
        limiter.acquire(bytes, () -> admitted.complete(true));
        return response;
    }

    private static <T> CompletableFuture<T> within(long millis, CompletableFuture<T> future) {
        return future.copy().orTimeout(millis, TimeUnit.MILLISECONDS);
    }
}
