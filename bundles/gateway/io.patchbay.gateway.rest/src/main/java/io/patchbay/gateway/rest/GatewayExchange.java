package io.patchbay.gateway.rest;

import static io.patchbay.gateway.rest.GatewayException.invalidData;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.patchbay.api.gateway.ActionRequest;
import io.patchbay.api.gateway.ActionResult;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.WampException;
import io.patchbay.gateway.rest.spec.ApiOperation;
import io.patchbay.gateway.rest.spec.ApiVersion;
import io.patchbay.gateway.rest.spec.RequestPolicy;
import io.patchbay.gateway.rest.traffic.CircuitBreakerRegistry;
import io.patchbay.gateway.rest.traffic.RateLimiter;
import io.patchbay.gateway.rest.traffic.ResponseCache;
import io.patchbay.net.outbound.UpgradedConnection;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Takes one API request through its steps: the login ({@link SessionPool}), decoding ({@link
 * RequestDecoder}), the action ({@link ActionRunner}) and the response ({@link TemplateEvaluator}).
 */
final class GatewayExchange {
    private static final Logger LOG = LoggerFactory.getLogger(GatewayExchange.class);

    /** The last components of the error URIs that a 401 response reports. */
    private static final Set<String> LOGIN_REJECTIONS =
            Set.of(
                    "authentication_failed",
                    "authentication_denied",
                    "no_matching_auth_method",
                    "no_such_principal",
                    "no_such_role");

    private final Services services;
    private final ApiOperation operation;
    private final ApiVersion version;
    private final RequestPolicy policy;
    private final boolean isBodyDeferred;
    private final TraceContext trace;
    private final String language;
    private final long cacheGeneration;
    private final Map<String, String> bindings;
    private final TemplateEvaluator templates;

    /** The streamed response, or null unless the client asked for progressive results. */
    private final @Nullable ProgressiveResponse stream;

    private HttpRequest http;
    private String responseType = "";
    private Optional<HttpResponse> cached = Optional.empty();
    private Function<HttpResponse, HttpResponse> responseDecorator = Function.identity();

    /** Dependencies shared by all requests. */
    record Services(
            SessionPool sessionPool,
            BodyCodec bodyCodec,
            ResponseRenderer renderer,
            CircuitBreakerRegistry breakers,
            GatewayMetrics metrics) {}

    /**
     * @param bindings the values of the path variables, still percent-encoded
     * @param trace the trace context used to correlate the response
     * @param isBodyDeferred whether the body has yet to be read from the connection
     */
    GatewayExchange(
            Services services,
            ApiOperation operation,
            HttpRequest http,
            Map<String, String> bindings,
            TraceContext trace,
            boolean isBodyDeferred) {
        this.isBodyDeferred = isBodyDeferred;
        this.services = services;
        this.operation = operation;
        this.templates = new TemplateEvaluator(operation, services.renderer());
        this.version = operation.resource().version();
        this.policy = operation.requestPolicy();
        this.http = http;
        this.bindings = bindings;
        this.trace = trace;
        this.cacheGeneration =
                operation.trafficPolicy().cache().map(cache -> cache.generation(http)).orElse(0L);
        List<String> languages = version.languages();
        this.language =
                MediaType.negotiate(http.header("accept-language"), languages)
                        .orElse(languages.isEmpty() ? "en" : languages.getFirst());
        this.stream = ProgressiveResponse.ifRequested(http, services.bodyCodec(), version.realm());
    }

    /**
     * @param cachedResponse replaces the action, but not the login
     */
    CompletionStage<HttpResponse> execute(Optional<HttpResponse> cachedResponse) {
        cached = cachedResponse;
        CompletionStage<HttpResponse> result;
        try {
            result = start();
        } catch (RuntimeException e) {
            result = CompletableFuture.failedStage(e);
        }
        return result.exceptionally(this::failureResponse)
                .thenApply(response -> responseDecorator.apply(response));
    }

    private CompletionStage<HttpResponse> start() {
        if (stream == null) {
            Optional<String> type = MediaType.negotiate(http.header("accept"), policy.provides());
            if (type.isEmpty()) {
                throw invalidData(406, "Accept header must allow one of " + policy.provides());
            }
            responseType = type.get();
        }
        Uri realm = version.realm();
        var auth = RequestCredentials.of(realm, policy.security(), http);
        var loop = http.exchange().loop();
        SessionPool.PooledSession pooled =
                services.sessionPool().acquire(realm, auth.credentials(), auth.connection(), loop);
        CompletionStage<ActionResult> actionResult =
                pooled.session()
                        .exceptionally(this::throwJoinFailure)
                        .thenCompose(this::readBody)
                        .thenCompose(session -> applyIdentityRateLimit(session, pooled.key()))
                        .whenComplete((done, failure) -> release(pooled, done));
        if (stream == null) {
            return actionResult.thenApply(this::responseWithCaching);
        }
        actionResult.whenComplete((result, failure) -> finishStream(stream, result, failure));
        return stream.response();
    }

    /**
     * Releases the session, unless a WebSocket tunnel needs it. The tunnel ends with the session.
     */
    private static void release(SessionPool.PooledSession pooled, @Nullable ActionResult result) {
        Optional<UpgradedConnection> tunnel =
                result instanceof ActionResult.DirectResponse direct
                        ? UpgradedConnection.of(direct.response())
                        : Optional.empty();
        if (tunnel.isPresent()) {
            tunnel.get().keepOpenWhile(pooled::isOpen);
            tunnel.get().onClose(pooled::release);
        } else {
            pooled.release();
        }
    }

    /** Receives and decodes the body, now that the realm has accepted the client. */
    private CompletionStage<LocalSession> readBody(LocalSession session) {
        if (!policy.security().hasRequiredScopes(session)) {
            throw new GatewayException(
                    403,
                    WampError.NOT_AUTHORIZED.toString(),
                    "this operation requires the scopes " + policy.security().describeScopes());
        }
        if (policy.security().isRequired()
                && !session.identity().authmethod().equals("anonymous")) {
            http.exchange().markAuthenticated(version.realm());
        }
        if (!isBodyDeferred) {
            decodeBody();
            return completedStage(session);
        }
        return http.exchange().readBody().handle((body, failure) -> onBody(session, body));
    }

    private LocalSession onBody(LocalSession session, byte @Nullable [] body) {
        if (body == null) {
            throw invalidData(400, "the request body is incomplete");
        }
        http = http.withBody(body);
        decodeBody();
        return session;
    }

    private void decodeBody() {
        var decoder = new RequestDecoder(operation, http, services.bodyCodec());
        templates.set("request", decoder.decode(bindings, language, trace.id()));
    }

    /** Applies any per-user or per-key rate limit, then runs the action. */
    private CompletionStage<ActionResult> applyIdentityRateLimit(LocalSession session, String key) {
        Optional<RateLimiter> limit = operation.trafficPolicy().rate();
        if (limit.isPresent() && !TrafficFilter.appliesBeforeAuthentication(limit.get().scope())) {
            RateLimiter rate = limit.get();
            boolean isUser = rate.scope() == RateLimiter.Scope.USER;
            RateLimiter.Decision decision =
                    rate.tryAcquire(isUser ? session.identity().authid() : key);
            if (!decision.isAllowed()) {
                return respondWith(TrafficFilter.tooManyRequests(rate, decision));
            }
            responseDecorator =
                    response -> TrafficFilter.withRateLimitHeaders(response, rate, decision);
        }
        return cached.isPresent() ? respondWith(cached.get()) : perform(session);
    }

    private static CompletionStage<ActionResult> respondWith(HttpResponse response) {
        return completedStage(new ActionResult.DirectResponse(response));
    }

    private CompletionStage<ActionResult> perform(LocalSession session) {
        templates.set("security", RequestVariables.security(session, language));
        Optional<ProgressiveResponse> output = Optional.ofNullable(stream);
        var request =
                new ActionRequest(
                        templates.actionParams(http, bindings),
                        http,
                        session,
                        operation.hasResponseTemplate(),
                        trace.options(),
                        output.map(parts -> progress -> writeResult(parts, "part", progress)),
                        () -> output.flatMap(ProgressiveResponse::backPressure));
        return new ActionRunner(operation, services.breakers(), trace.id()).run(request);
    }

    private void finishStream(
            ProgressiveResponse stream,
            @Nullable ActionResult result,
            @Nullable Throwable failure) {
        try {
            if (result instanceof ActionResult.Succeeded done) {
                writeResult(stream, "result", done.result());
            } else if (!stream.isCommitted()) {
                HttpResponse error =
                        result == null
                                ? failureResponse(failure)
                                : templates.response(result, "application/json");
                stream.response().complete(error);
            } else {
                Object error =
                        result instanceof ActionResult.Failed failed
                                ? errorEvent(failed.error())
                                : errorEvent(failure);
                writeError(stream, error);
            }
        } catch (RuntimeException e) {
            if (!stream.response().complete(failureResponse(e))) {
                writeError(stream, errorEvent(e));
            }
        } finally {
            stream.end();
        }
    }

    private boolean writeResult(
            ProgressiveResponse stream, String event, Map<String, Object> result) {
        try (DecodeBudget budget = templates.openOutputBudget()) {
            return stream.write(event, templates.resultBody(result, budget), budget);
        }
    }

    private void writeError(ProgressiveResponse stream, Object error) {
        try (DecodeBudget budget = templates.openOutputBudget()) {
            stream.write("error", error, budget);
        }
    }

    private static Map<String, Object> errorEvent(Map<String, Object> error) {
        String uri = String.valueOf(error.get("error_uri"));
        return ActionError.isCrash(uri) ? Map.of("error_uri", uri) : error;
    }

    private static Map<String, Object> errorEvent(@Nullable Throwable failure) {
        if (WampException.unwrap(failure) instanceof DecodeLimitException limit) {
            var error = WampException.of(limit);
            return Map.of("error_uri", error.error().toString(), "args", List.of(error.text()));
        }
        return Map.of();
    }

    private HttpResponse responseWithCaching(ActionResult actionResult) {
        HttpResponse response = templates.response(actionResult, responseType);
        Optional<ResponseCache> cache = operation.trafficPolicy().cache();
        if (cache.isEmpty() || cached.isPresent() || !http.method().equals("GET")) {
            return response;
        }
        Object upstreamHeaders =
                switch (actionResult) {
                    case ActionResult.Succeeded done -> done.result().get("headers");
                    case ActionResult.Failed failed -> failed.error().get("headers");
                    case ActionResult.DirectResponse direct -> null;
                };
        return cache.get()
                .put(
                        http,
                        response,
                        upstreamHeaders instanceof Map<?, ?> headers ? headers : Map.of(),
                        cacheGeneration);
    }

    private HttpResponse failureResponse(@Nullable Throwable failure) {
        Throwable cause = WampException.unwrap(failure);
        return switch (cause) {
            case GatewayException gatewayError -> gatewayError.toResponse();
            case DecodeLimitException refusal when refusal.isTemporary() ->
                    GatewayException.response(
                            503,
                            WampError.UNAVAILABLE.toString(),
                            String.valueOf(refusal.getMessage()));
            case DecodeLimitException tooLarge ->
                    GatewayException.response(
                            502, GatewayException.BAD_GATEWAY, "the decoded result is too large");
            case WampException wampError ->
                    ActionError.of(wampError, policy.statusCodes()).toResponse();
            case null, default -> {
                PluginGuard.logFailure(
                        LOG,
                        "Unexpected error in %s request for operation %s; responding with 500"
                                .formatted(http.method(), operation.pointer()),
                        null,
                        cause);
                yield new GatewayException(
                                500, "bondy.error.internal_error", "internal server error")
                        .toResponse();
            }
        };
    }

    private LocalSession throwJoinFailure(Throwable failure) {
        Throwable cause = WampException.unwrap(failure);
        if (!(cause instanceof WampException wampError)) {
            throw new CompletionException(cause);
        }
        if (wampError.error().equals(WampError.NO_MATCHING_AUTH_METHOD)
                && http.exchange().isDuringDeployment()) {
            throw new GatewayException(
                    503,
                    WampError.UNAVAILABLE.toString(),
                    "a bundle is being deployed; retry the request");
        }
        String error = wampError.error().toString();
        if (wampError.error().equals(ManagementError.TOO_MANY_REQUESTS)) {
            throw new GatewayException(429, error, wampError.text());
        }
        if (LOGIN_REJECTIONS.contains(error.substring(error.lastIndexOf('.') + 1))) {
            throw RequestCredentials.unauthorized(version.realm(), policy.security());
        }
        throw new GatewayException(
                policy.statusCodes().forError(error), error, "failed to join the realm");
    }
}
