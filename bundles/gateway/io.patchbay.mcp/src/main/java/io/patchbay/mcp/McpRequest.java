package io.patchbay.mcp;

import com.fasterxml.jackson.databind.util.RawValue;

import io.modelcontextprotocol.server.McpAsyncServerExchange;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.permission.Action;
import io.patchbay.api.permission.SessionPermissions;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.WampException;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.mcp.Offers.Offer;
import io.patchbay.wamp.DecodedPayload;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.DecodeBudget;

import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

import java.util.ArrayList;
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

    /** A page ends once it has this many characters, which take up to three bytes each. */
    private static final long PAGE_LENGTH = McpJson.MAX_WRITTEN_BYTES / 8;

    /** Limits the load that one listing puts on a dynamic authorizer. */
    private static final int CONCURRENT_CHECKS = 8;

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
    <T extends Offer> Mono<Map<String, Object>> page(
            String key, List<T> candidates, Function<T, Mono<Boolean>> isVisible) {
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
                .map(indexes -> toPage(key, candidates, indexes));
    }

    private static Map<String, Object> toPage(
            String key, List<? extends Offer> candidates, List<Integer> visible) {
        var items = new ArrayList<RawValue>();
        long length = 0;
        for (int index : visible) {
            if (items.size() == PAGE_SIZE || length >= PAGE_LENGTH) {
                return Map.of(key, items, "nextCursor", Integer.toString(index));
            }
            String json = candidates.get(index).json();
            items.add(new RawValue(json));
            length += json.length();
        }
        return Map.of(key, items);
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
