package io.patchbay.mcp;

import io.modelcontextprotocol.server.McpAsyncServerExchange;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.permission.Action;
import io.patchbay.api.permission.SessionPermissions;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.WampException;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.wamp.DecodedPayload;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A JSON-RPC request as its handler sees it. Handlers run on the session's loop.
 *
 * @param wamp the WAMP session for the token of this request
 */
record McpRequest(
        Map<?, ?> params,
        McpAsyncServerExchange exchange,
        LocalSession wamp,
        HttpRequest http,
        EventLoopExecutor loop) {
    private static final int PAGE_SIZE = 500;

    /** Limits the load that one listing puts on a dynamic authorizer. */
    private static final int CONCURRENT_CHECKS = 8;

    /** One page of a list, and the cursor of the next one. */
    record Page<T>(List<T> items, @Nullable String nextCursor) {
        /** Returns the result of a list method. */
        Map<String, Object> toResult(String key, Function<T, Object> description) {
            List<Object> described = items.stream().map(description).toList();
            return nextCursor == null
                    ? Map.of(key, described)
                    : Map.of(key, described, "nextCursor", nextCursor);
        }
    }

    /**
     * Decodes and converts a payload. It stays charged until the subscriber has written the result.
     */
    <T> Mono<T> decode(Payload payload, BiFunction<DecodedPayload, DecodeBudget, T> converter) {
        return Mono.using(
                wamp::openDecodeBudget,
                budget -> Mono.fromSupplier(() -> converter.apply(payload.decode(budget), budget)),
                DecodeBudget::close,
                /* eager= */ false);
    }

    /** Asks the grants and any dynamic authorizers. */
    Mono<Boolean> isAllowed(Action action, Uri uri, MatchPolicy match) {
        SessionPermissions permissions = wamp.permissions();
        if (!permissions.requiresAsyncCheck()) {
            return Mono.just(permissions.isAllowed(action, uri, match));
        }
        return await(
                permissions
                        .check(wamp.authorizationRequest(action, uri, match, Dict.EMPTY))
                        .thenApplyAsync(isAllowed -> isAllowed, loop));
    }

    /** Returns the requested page of the visible candidates. The cursor is a candidate's index. */
    <T> Mono<Page<T>> page(List<T> candidates, Function<T, Mono<Boolean>> isVisible) {
        int start = Math.min(cursor(), candidates.size());
        return Flux.range(start, candidates.size() - start)
                .flatMapSequential(
                        index ->
                                isVisible
                                        .apply(candidates.get(index))
                                        .filter(visible -> visible)
                                        .map(visible -> index),
                        CONCURRENT_CHECKS)
                .take(PAGE_SIZE + 1)
                .collectList()
                .map(
                        indexes ->
                                new Page<>(
                                        indexes.stream()
                                                .limit(PAGE_SIZE)
                                                .map(candidates::get)
                                                .toList(),
                                        indexes.size() > PAGE_SIZE
                                                ? indexes.getLast().toString()
                                                : null));
    }

    private int cursor() {
        return switch (params.get("cursor")) {
            case null -> 0;
            case String text when text.matches("\\d{1,9}") -> Integer.parseInt(text);
            default -> throw McpJson.invalidParams("the cursor is invalid");
        };
    }

    /** Adapts a stage without canceling it, and ignores its outcome once the request has ended. */
    static <T> Mono<T> await(CompletionStage<T> stage) {
        return Mono.create(
                sink -> {
                    var isCanceled = new AtomicBoolean();
                    sink.onCancel(() -> isCanceled.set(true));
                    stage.whenComplete(
                            (value, failure) -> {
                                Throwable cause = WampException.unwrap(failure);
                                if (cause == null) {
                                    sink.success(value);
                                } else if (!isCanceled.get()) {
                                    sink.error(cause);
                                }
                            });
                });
    }
}
