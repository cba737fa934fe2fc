package io.patchbay.gateway.rest;

import io.patchbay.api.http.HttpHandler;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.RequestHandling;
import io.patchbay.gateway.rest.route.PathEndpoint;
import io.patchbay.gateway.rest.spec.ApiOperation;
import io.patchbay.gateway.rest.spec.ApiResource;
import io.patchbay.gateway.rest.spec.RequestPolicy;

import java.time.Duration;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Serves one API path. Checks the method, scheme and content type before the body is read. */
final class ResourceEndpoint implements PathEndpoint {
    /** Added to the action timeout to obtain the response timeout. */
    private static final Duration RESPONSE_GRACE_PERIOD = Duration.ofSeconds(5);

    /** A longer body is not even received until the client has authenticated. */
    private static final int EAGER_BODY_BYTES = 16 * 1024;

    private final ApiResource resource;
    private final GatewayExchange.Services services;
    private final String allowedMethods;

    ResourceEndpoint(ApiResource resource, GatewayExchange.Services services) {
        this.resource = resource;
        this.services = services;
        var all = new TreeSet<>(resource.operations().keySet());
        all.add("OPTIONS");
        this.allowedMethods = String.join(",", all);
    }

    @Override
    public RequestHandling accept(HttpRequest received, Map<String, String> bindings) {
        HttpRequest head = withEffectiveMethod(received);
        ApiOperation operation = resource.operations().get(head.method());
        boolean hasAction = operation != null && operation.action().isPresent();
        if (!hasAction && head.method().equals("OPTIONS")) {
            return respondImmediately(
                    HttpResponse.of(200).withHeader("allow", allowedMethods),
                    resource.requestPolicy(),
                    head);
        }
        if (operation == null || !hasAction) {
            HttpResponse rejection =
                    errorResponse(405, "method not allowed").withHeader("allow", allowedMethods);
            return respondImmediately(rejection, resource.requestPolicy(), head);
        }
        RequestPolicy policy = operation.requestPolicy();
        if (head.target().scheme().equals("http") && !policy.schemes().contains("http")) {
            return respondImmediately(errorResponse(403, "this path requires TLS"), policy, head);
        }
        String type = MediaType.baseType(String.join(",", head.header("content-type")));
        if (!type.isEmpty() && hasBody(head) && !accepts(policy, type)) {
            return respondImmediately(
                    errorResponse(
                            415, "unsupported content type, expected one of " + policy.accepts()),
                    policy,
                    head);
        }
        boolean isStreamed =
                operation.isStreamed()
                        && operation.trafficPolicy().schema().isEmpty()
                        && !BodyCodec.requiresDecoding(type);
        boolean isDeferred =
                !isStreamed
                        && RequestCredentials.isRequired(policy.security())
                        && mayHaveLargeBody(head);
        var filter = new TrafficFilter(operation.trafficPolicy());
        HttpHandler handler =
                fullRequest -> {
                    long startNanos = System.nanoTime();
                    HttpRequest request = withEffectiveMethod(fullRequest);
                    var trace = TraceContext.of(request);
                    return filter.filter(
                                    request,
                                    () ->
                                            new GatewayExchange(
                                                            services,
                                                            operation,
                                                            operation.action().orElseThrow(),
                                                            request,
                                                            bindings,
                                                            trace,
                                                            isDeferred)
                                                    .execute())
                            .thenApply(
                                    response -> {
                                        services.metrics()
                                                .recordDuration(
                                                        api(), System.nanoTime() - startNanos);
                                        return finishResponse(response, policy, request)
                                                .withHeader("x-request-id", trace.id());
                                    });
                };
        return (isStreamed || isDeferred
                        ? RequestHandling.streamed(handler)
                        : RequestHandling.aggregated(handler))
                .withBodyLimit(operation.bodyMaxBytes())
                .withBodyTimeout(operation.bodyTimeout())
                .withResponseTimeout(operation.timeout().plus(RESPONSE_GRACE_PERIOD));
    }

    /**
     * Restores the HEAD method if the resource has a HEAD operation. Otherwise HEAD is handled as
     * GET.
     */
    private HttpRequest withEffectiveMethod(HttpRequest request) {
        return request.exchange().isHead() && resource.operations().containsKey("HEAD")
                ? request.withMethod("HEAD")
                : request;
    }

    private String api() {
        return resource.version().api();
    }

    private static boolean hasBody(HttpRequest head) {
        return head.headers().containsKey("transfer-encoding")
                || !head.header("content-length").stream().allMatch("0"::equals);
    }

    private static boolean mayHaveLargeBody(HttpRequest head) {
        return head.headers().containsKey("transfer-encoding")
                || head.header("content-length").stream()
                        .anyMatch(length -> Long.parseLong(length) > EAGER_BODY_BYTES);
    }

    private static boolean accepts(RequestPolicy policy, String type) {
        return policy.accepts().stream()
                .map(MediaType::baseType)
                .anyMatch(accepted -> accepted.equals(type) || accepted.equals("*/*"));
    }

    private static HttpResponse errorResponse(int status, String message) {
        return new GatewayException(status, GatewayException.INVALID_DATA, message).toResponse();
    }

    /** Responds without reading the request body. */
    private RequestHandling respondImmediately(
            HttpResponse response, RequestPolicy policy, HttpRequest head) {
        HttpResponse decorated = finishResponse(response, policy, head);
        return RequestHandling.streamed(request -> CompletableFuture.completedStage(decorated));
    }

    /** Counts the response and adds the deprecation, configured and CORS headers. */
    private HttpResponse finishResponse(
            HttpResponse response, RequestPolicy policy, HttpRequest head) {
        services.metrics().recordResponse(api(), response.status());
        HttpResponse decorated = response;
        if (resource.version().isDeprecated()) {
            decorated = decorated.withHeader("deprecation", "true");
        }
        boolean hasCorsHeaders = response.headers().containsKey("access-control-allow-origin");
        for (Map.Entry<String, Object> header : policy.headers().entrySet()) {
            if (!response.headers().containsKey(header.getKey())) {
                decorated = decorated.withHeader(header.getKey(), headerValue(header));
            }
        }
        if (resource.cors().isPresent() && !hasCorsHeaders) {
            boolean isPreflight = head.method().equals("OPTIONS");
            Map<String, String> headers =
                    resource.cors()
                            .get()
                            .responseHeaders(
                                    String.join(",", head.header("origin")),
                                    isPreflight ? allowedMethods : "");
            for (Map.Entry<String, String> header : headers.entrySet()) {
                decorated = decorated.withHeader(header.getKey(), header.getValue());
            }
        }
        return decorated;
    }

    /**
     * Returns a configured header value. {@code access-control-allow-methods} always lists the
     * methods of the resource.
     */
    private String headerValue(Map.Entry<String, Object> header) {
        return header.getKey().equals("access-control-allow-methods")
                ? allowedMethods
                : String.valueOf(header.getValue());
    }
}
