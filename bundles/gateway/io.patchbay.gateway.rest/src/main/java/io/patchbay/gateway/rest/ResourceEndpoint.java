package io.patchbay.gateway.rest;

import static io.patchbay.gateway.rest.GatewayException.invalidData;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.patchbay.api.http.HttpHandler;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.RequestHandling;
import io.patchbay.api.http.TargetUri;
import io.patchbay.gateway.rest.action.ForwardAction;
import io.patchbay.gateway.rest.route.PathEndpoint;
import io.patchbay.gateway.rest.spec.ApiOperation;
import io.patchbay.gateway.rest.spec.ApiResource;
import io.patchbay.gateway.rest.spec.RequestPolicy;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;

/** Serves one API path. Checks the method, scheme and content type before the body is read. */
final class ResourceEndpoint implements PathEndpoint {
    /** Added to the action timeout to obtain the response timeout. */
    private static final Duration RESPONSE_GRACE_PERIOD = Duration.ofSeconds(5);

    /** A longer body is not even received until the client has authenticated. */
    private static final int EAGER_BODY_BYTES = 16 * 1024;

    private static final String ALLOW_ORIGIN = "access-control-allow-origin";

    private final ApiResource resource;
    private final GatewayExchange.Services services;
    private final String api;
    private final String allowedMethods;
    private final boolean isForwarding;

    ResourceEndpoint(ApiResource resource, GatewayExchange.Services services) {
        this.resource = resource;
        this.services = services;
        this.api = resource.version().api();
        var all = new TreeSet<>(resource.operations().keySet());
        all.add("OPTIONS");
        this.allowedMethods = String.join(",", all);
        this.isForwarding =
                resource.operations().values().stream()
                        .flatMap(operation -> operation.action().stream())
                        .anyMatch(action -> action.type() instanceof ForwardAction);
    }

    @Override
    public boolean isForwarding() {
        return isForwarding;
    }

    @Override
    public RequestHandling accept(HttpRequest received, Map<String, String> bindings) {
        HttpRequest head = withEffectiveMethod(received);
        ApiOperation operation = resource.operations().get(head.method());
        if (operation == null || operation.action().isEmpty()) {
            HttpResponse response =
                    head.method().equals("OPTIONS")
                            ? HttpResponse.of(200)
                            : invalidData(405, "method not allowed").toResponse();
            return respondImmediately(
                    response.withHeader("allow", allowedMethods), resource.requestPolicy(), head);
        }

        RequestPolicy policy = operation.requestPolicy();
        if (head.target().scheme().equals("http") && !policy.schemes().contains("http")) {
            HttpResponse response = invalidData(403, "this path requires TLS").toResponse();
            return respondImmediately(response, policy, head);
        }
        if (isForwarding
                && ForwardAction.isWebSocketUpgrade(head)
                && !allowsWebSocketOrigin(head, policy)) {
            String message = "this origin may not open a WebSocket connection";
            return respondImmediately(invalidData(403, message).toResponse(), policy, head);
        }
        String type = MediaType.baseType(String.join(",", head.header("content-type")));
        if (!type.isEmpty() && ForwardAction.hasBody(head) && !accepts(policy, type)) {
            String message = "unsupported content type, expected one of " + policy.accepts();
            return respondImmediately(invalidData(415, message).toResponse(), policy, head);
        }
        boolean isStreamed =
                operation.isStreamed()
                        && operation.trafficPolicy().schema().isEmpty()
                        && !BodyCodec.requiresDecoding(type);
        boolean isDeferred =
                !isStreamed && policy.security().isRequired() && mayHaveLargeBody(head);
        HttpHandler handler =
                request -> handle(operation, withEffectiveMethod(request), bindings, isDeferred);
        return (isStreamed || isDeferred
                        ? RequestHandling.streamed(handler)
                        : RequestHandling.aggregated(handler))
                .withBodyLimit(operation.bodyMaxBytes())
                .withBodyTimeout(operation.bodyTimeout())
                .withResponseTimeout(operation.timeout().plus(RESPONSE_GRACE_PERIOD));
    }

    private CompletionStage<HttpResponse> handle(
            ApiOperation operation,
            HttpRequest request,
            Map<String, String> bindings,
            boolean isBodyDeferred) {
        long startNanos = System.nanoTime();
        var trace = TraceContext.start(request, operation);
        TrafficFilter.Next exchange =
                cached ->
                        new GatewayExchange(
                                        services,
                                        operation,
                                        request,
                                        bindings,
                                        trace,
                                        isBodyDeferred)
                                .execute(cached);
        var filtered = new TrafficFilter(operation.trafficPolicy()).filter(request, exchange);
        return filtered.thenApply(
                response -> {
                    invalidateCache(request, response);
                    services.metrics()
                            .recordDuration(
                                    operation, response.status(), System.nanoTime() - startNanos);
                    return trace.finish(
                            finishResponse(response, operation.requestPolicy(), request));
                });
    }

    private void invalidateCache(HttpRequest request, HttpResponse response) {
        ApiOperation get = resource.operations().get("GET");
        if (get != null
                && response.status() < 400
                && !RequestCredentials.SAFE_METHODS.contains(request.method())) {
            get.trafficPolicy().cache().ifPresent(cache -> cache.invalidate(request));
        }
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

    /**
     * Applies the CORS policy to a WebSocket handshake, because browsers send credentials with it
     * and do not enforce CORS (RFC 6455 section 10.2).
     */
    private boolean allowsWebSocketOrigin(HttpRequest head, RequestPolicy policy) {
        String origin = String.join(",", head.header("origin"));
        TargetUri target = head.target();
        String port =
                target.port() == TargetUri.defaultPort(target.scheme()) ? "" : ":" + target.port();
        if (origin.isEmpty()
                || origin.equalsIgnoreCase(target.scheme() + "://" + target.host() + port)) {
            return true;
        }
        boolean isPublic = !policy.security().isRequired();
        return resource.cors()
                .map(cors -> cors.allows(origin) && (isPublic || cors.allowCredentials()))
                .orElse(isPublic);
    }

    private static boolean mayHaveLargeBody(HttpRequest head) {
        return head.headers().containsKey("transfer-encoding")
                || head.header("content-length").stream()
                        .anyMatch(length -> Long.parseLong(length) > EAGER_BODY_BYTES);
    }

    private static boolean accepts(RequestPolicy policy, String type) {
        return policy.accepts().stream()
                .map(MediaType::baseType)
                .anyMatch(accepted -> MediaType.includes(accepted, type));
    }

    /** Responds without reading the request body. */
    private RequestHandling respondImmediately(
            HttpResponse response, RequestPolicy policy, HttpRequest head) {
        HttpResponse decorated = finishResponse(response, policy, head);
        return RequestHandling.streamed(request -> completedStage(decorated));
    }

    /** Counts the response and adds the deprecation, configured and CORS headers. */
    private HttpResponse finishResponse(
            HttpResponse response, RequestPolicy policy, HttpRequest head) {
        services.metrics().recordResponse(api, response, head.exchange());
        HttpResponse decorated =
                resource.cors().isPresent() ? withoutCorsGrant(response) : response;
        if (resource.version().isDeprecated()) {
            decorated = decorated.withHeader("deprecation", "true");
        }

        for (Map.Entry<String, Object> header : policy.headers().entrySet()) {
            if (!decorated.headers().containsKey(header.getKey())) {
                // This header always lists the methods of the resource.
                boolean isMethods = header.getKey().equals("access-control-allow-methods");
                String value = isMethods ? allowedMethods : String.valueOf(header.getValue());
                decorated = decorated.withHeader(header.getKey(), value);
            }
        }
        if (resource.cors().isPresent() && !decorated.headers().containsKey(ALLOW_ORIGIN)) {
            String origin = String.join(",", head.header("origin"));
            String methods = head.method().equals("OPTIONS") ? allowedMethods : "";
            for (var header : resource.cors().get().responseHeaders(origin, methods).entrySet()) {
                decorated = decorated.withHeader(header.getKey(), header.getValue());
            }
        }
        return decorated;
    }

    /** Removes the headers with which an upstream server could override the path's CORS policy. */
    private static HttpResponse withoutCorsGrant(HttpResponse response) {
        var headers = new LinkedHashMap<>(response.headers());
        headers.keySet()
                .removeIf(
                        name ->
                                name.startsWith("access-control-allow-")
                                        || name.equals("access-control-max-age"));
        return new HttpResponse(response.status(), headers, response.body(), response.stream());
    }
}
