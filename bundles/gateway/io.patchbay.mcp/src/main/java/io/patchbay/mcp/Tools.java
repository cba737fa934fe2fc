package io.patchbay.mcp;

import io.modelcontextprotocol.spec.McpError;
import io.modelcontextprotocol.spec.McpSchema.CallToolResult;
import io.modelcontextprotocol.spec.McpSchema.ProgressNotification;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.permission.Action;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.WampException;
import io.patchbay.mcp.Offers.OfferedTool;
import io.patchbay.wamp.DecodedPayload;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;

import reactor.core.publisher.Mono;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The handlers of {@code tools/*}. A tool call is a WAMP call of the client's session. */
record Tools(EndpointContext context) {
    private static final int MAX_PROGRESS_LENGTH = 4096;
    private static final int MAX_TRACE_LENGTH = 512;

    private static final Uri INVALID_RESULT = Uri.of("bondy.error.invalid_result");

    /** The required members of each type of content block. */
    private static final Map<String, List<String>> CONTENT_MEMBERS =
            Map.of(
                    "text", List.of("text"),
                    "image", List.of("data", "mimeType"),
                    "audio", List.of("data", "mimeType"),
                    "resource", List.of("resource"),
                    "resource_link", List.of("uri", "name"));

    private static final List<Uri> RETRYABLE =
            List.of(
                    WampError.UNAVAILABLE,
                    WampError.NO_AVAILABLE_CALLEE,
                    WampError.NO_SUCH_PROCEDURE,
                    WampError.TIMEOUT,
                    WampException.QUOTA_EXCEEDED);

    Mono<Map<String, Object>> list(McpRequest request) {
        return request.page(
                "tools",
                context.offers().tools(),
                tool -> request.isAllowed(Action.CALL, tool.procedure(), MatchPolicy.EXACT));
    }

    Mono<Object> call(McpRequest request) {
        String name = McpJson.requireString(request.params(), "name");

        Payload payload = context.offers().arguments().toPayload(request.params().get("arguments"));
        OfferedTool tool = context.offers().findTool(name).orElse(null);
        if (tool == null) {
            return rejectUnknown(request);
        }
        Map<?, ?> meta = McpJson.object(request.params().get("_meta"));
        Object token = meta.get("progressToken");
        Dict options = options(meta, request.http());
        LocalSession.ProgressHandler progress = (details, part) -> {};
        if (isProgressToken(token) && EventStream.isAcceptedBy(request.http())) {
            options = options.with("receive_progress", true);
            progress = new ProgressForwarder(request, Objects.requireNonNull(token), context);
        }
        LocalSession.Call call =
                request.wamp().startCall(tool.procedure(), options, payload, progress);
        return McpRequest.await(call.result())
                .doOnCancel(call::cancel)
                .flatMap(
                        result ->
                                request.decode(
                                        result.payload(),
                                        (values, budget) -> success(tool, values, budget)))
                .onErrorResume(WampException.class, error -> failure(request, tool, error))
                .onErrorResume(
                        DecodeLimitException.class,
                        limit ->
                                Mono.just(
                                        error(
                                                WampException.of(limit).error(),
                                                String.valueOf(limit.getMessage()))));
    }

    /** Charges the rate quotas, or their refusals would reveal which forbidden tools exist. */
    private Mono<Object> rejectUnknown(McpRequest request) {
        try {
            request.wamp().chargeRequest();
        } catch (WampException e) {
            return Mono.just(error(e.error(), e.text()));
        }
        return Mono.error(unknownTool());
    }

    private static boolean isProgressToken(@Nullable Object token) {
        return token instanceof Number
                || (token instanceof String text && text.length() <= MAX_PROGRESS_LENGTH);
    }

    private static McpError unknownTool() {
        return McpJson.invalidParams("the tool is unknown");
    }

    private Dict options(Map<?, ?> meta, HttpRequest http) {
        Dict options = Dict.of("timeout", context.settings().callTimeout().toMillis());
        for (String name : List.of("traceparent", "tracestate")) {
            String value =
                    meta.get(name) instanceof String text
                            ? text
                            : String.join(",", http.header(name));
            if (!value.isEmpty() && value.length() <= MAX_TRACE_LENGTH) {
                options = options.with("_" + name, value);
            }
        }
        return options;
    }

    private Object success(OfferedTool tool, DecodedPayload result, DecodeBudget budget) {
        if (tool.returnsContent()) {
            return content(result);
        }
        Map<String, Object> object = context.offers().arguments().toObject(result);
        return CallToolResult.builder()
                .addTextContent(McpJson.payloadText(object, budget))
                .structuredContent(object)
                .build();
    }

    /** Passes the blocks on unchanged, except that binary values become Base64. */
    private static Object content(DecodedPayload result) {
        return result.args().stream().allMatch(Tools::isContentBlock)
                ? Map.of("content", result.args())
                : error(INVALID_RESULT, "expected MCP content blocks");
    }

    private static boolean isContentBlock(@Nullable Object value) {
        Map<?, ?> block = McpJson.object(value);
        List<String> required = CONTENT_MEMBERS.get(String.valueOf(block.get("type")));
        return required != null && block.keySet().containsAll(required);
    }

    /** A tool that the client may not call looks like one that does not exist. */
    private Mono<CallToolResult> failure(
            McpRequest request, OfferedTool tool, WampException error) {
        Mono<Boolean> isVisible =
                error.error().equals(WampError.NOT_AUTHORIZED)
                        ? request.isAllowed(Action.CALL, tool.procedure(), MatchPolicy.EXACT)
                        : Mono.just(true);
        return isVisible
                .filter(visible -> visible)
                .flatMap(
                        visible ->
                                request.decode(
                                        error.payload(),
                                        (values, budget) ->
                                                error(
                                                        error.error(),
                                                        describe(context, values, budget))))
                .switchIfEmpty(Mono.error(Tools::unknownTool));
    }

    private static CallToolResult error(Uri error, String details) {
        return CallToolResult.builder()
                .isError(true)
                .addTextContent(details.isEmpty() ? error.toString() : error + ": " + details)
                .meta(
                        Map.of(
                                "io.patchbay/error", error.toString(),
                                "io.patchbay/retryable", RETRYABLE.contains(error)))
                .build();
    }

    /** Returns a single string as it is, and any other payload as JSON. */
    private static String describe(
            EndpointContext context, DecodedPayload payload, DecodeBudget budget) {
        if (payload.isEmpty()) {
            return "";
        }
        boolean isSingle = payload.args().size() == 1 && payload.kwargs().isEmpty();
        return isSingle && payload.args().getFirst() instanceof String text
                ? text
                : McpJson.payloadText(context.offers().arguments().toObject(payload), budget);
    }

    /**
     * Sends progressive results as progress notifications. The keyword arguments {@code progress},
     * {@code total} and {@code message} have their MCP meaning.
     */
    private static final class ProgressForwarder implements LocalSession.ProgressHandler {
        private final McpRequest request;
        private final Object token;
        private final EndpointContext context;
        private double last = Double.NEGATIVE_INFINITY;

        ProgressForwarder(McpRequest request, Object token, EndpointContext context) {
            this.request = request;
            this.token = token;
            this.context = context;
        }

        @Override
        public void onProgress(Dict details, Payload part) {
            try (DecodeBudget budget = request.wamp().openDecodeBudget()) {
                forward(part.decode(budget), budget);
            } catch (DecodeLimitException e) {
                context.metrics().dropped.increment();
            }
        }

        private void forward(DecodedPayload decoded, DecodeBudget budget) {
            Map<String, Object> kwargs = decoded.kwargs();
            // MCP requires the value to increase with each notification.
            last =
                    finite(kwargs.get("progress"))
                            .filter(value -> value > last)
                            .orElse(Math.max(last, 0) + 1);
            String message =
                    kwargs.get("message") instanceof String text
                            ? text
                            : describe(context, decoded, budget);
            var notification =
                    ProgressNotification.builder(token, last)
                            .message(
                                    message.substring(
                                            0, Math.min(message.length(), MAX_PROGRESS_LENGTH)));
            finite(kwargs.get("total")).ifPresent(notification::total);
            request.exchange().progressNotification(notification.build()).subscribe();
        }

        private static Optional<Double> finite(@Nullable Object value) {
            return value instanceof Number number && Double.isFinite(number.doubleValue())
                    ? Optional.of(number.doubleValue())
                    : Optional.empty();
        }
    }
}
