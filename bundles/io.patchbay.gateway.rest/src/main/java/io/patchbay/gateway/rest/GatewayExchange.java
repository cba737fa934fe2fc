package io.patchbay.gateway.rest;

import static io.patchbay.gateway.rest.GatewayException.invalidData;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.patchbay.api.gateway.ActionRequest;
import io.patchbay.api.gateway.ActionResult;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.WampException;
import io.patchbay.expression.EvaluationException;
import io.patchbay.expression.Template;
import io.patchbay.gateway.rest.spec.ApiOperation;
import io.patchbay.gateway.rest.spec.ApiOperation.Action;
import io.patchbay.gateway.rest.spec.ApiVersion;
import io.patchbay.gateway.rest.spec.RequestPolicy;
import io.patchbay.gateway.rest.traffic.BodySchema;
import io.patchbay.gateway.rest.traffic.CircuitBreakerRegistry;
import io.patchbay.gateway.rest.traffic.RateLimiter;
import io.patchbay.gateway.rest.traffic.ResponseCache;
import io.patchbay.http.client.UpgradedConnection;
import io.patchbay.support.http.PathPattern;
import io.patchbay.support.log.LogFields;
import io.patchbay.support.log.LogThrottle;
import io.patchbay.support.log.RateLimitedLog;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Processes one API request: decodes the body, authenticates the client, runs the action and
 * renders the response.
 */
final class GatewayExchange {
    private static final Logger LOG = LoggerFactory.getLogger(GatewayExchange.class);
    private static final LogThrottle LOG_THROTTLE = new LogThrottle(5, 100);
    private static final String BAD_GATEWAY = "bondy.error.bad_gateway";
    private static final String NO_PROCEDURE = WampError.NO_SUCH_PROCEDURE.toString();
    private static final String INVALID_EXPRESSION = "bondy.error.http_gateway.invalid_expression";

    private static final RateLimitedLog UPSTREAM_LOG = new RateLimitedLog(LOG);

    private final Services services;
    private final ApiOperation operation;
    private final Action action;
    private final ApiVersion version;
    private final RequestPolicy policy;
    private final boolean isBodyDeferred;
    private final TraceContext trace;
    private final String language;
    private final long cacheGeneration;
    private final Map<String, String> bindings;
    private final Map<String, Object> context = new HashMap<>();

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
        this.action = operation.action().orElseThrow();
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
        try {
            Object body = decodedBody();
            validateBody(body);
            var request = RequestVariables.request(http, bindings, body, language, trace.id());
            if (operation.isTyped()) {
                new ParameterDecoder(http, bindings).addTo(request, operation.parameters());
            }
            context.put("request", request);
        } catch (DecodeLimitException e) {
            throw invalidData(413, "the decoded request body is too large");
        }
    }

    /**
     * Decodes the body. A body that is only forwarded stays binary, unless {@code accepts} names
     * its structured type and it is not compressed.
     */
    private @Nullable Object decodedBody() {
        String contentType = String.join(",", http.header("content-type"));
        String type = MediaType.baseType(contentType);
        boolean isEncoded =
                !http.header("content-encoding").stream().allMatch("identity"::equalsIgnoreCase);
        if (operation.isStreamed() && operation.trafficPolicy().schema().isEmpty()) {
            boolean isChecked =
                    !isEncoded
                            && BodyCodec.isStructured(type)
                            && policy.accepts().stream()
                                    .map(MediaType::baseType)
                                    .anyMatch(type::equals);
            if (!isChecked) {
                return http.body();
            }
        }
        if (isEncoded && http.body().length > 0 && BodyCodec.requiresDecoding(type)) {
            throw invalidData(415, "this operation does not accept a content-encoding");
        }
        boolean isMultipart =
                operation.isTyped() && type.equals(MultipartForm.TYPE) && http.body().length > 0;
        Object body =
                isMultipart
                        ? MultipartForm.decode(contentType, http.body(), newDecodeBudget())
                        : services.bodyCodec().decode(contentType, http.body(), newDecodeBudget());
        return isMultipart || (operation.isTyped() && type.equals(BodyCodec.FORM))
                ? version.schemas().types(operation.requestSchema()).convert(body)
                : body;
    }

    private DecodeBudget newDecodeBudget() {
        return new DecodeBudget(DecodeBudget.DEFAULT_LIMIT_BYTES, http.exchange()::reserveMemory);
    }

    private void validateBody(@Nullable Object body) {
        Object isRequired = operation.source().get("body_required");
        if (Boolean.TRUE.equals(isRequired) && http.body().length == 0 && !operation.isStreamed()) {
            throw invalidData(400, "the request body is missing");
        }
        boolean isBodyOmitted =
                http.body().length == 0
                        && (!operation.expectsBody() || Boolean.FALSE.equals(isRequired));
        Optional<BodySchema> schema = operation.trafficPolicy().schema();
        if (schema.isPresent() && !isBodyOmitted) {
            List<BodySchema.Violation> violations = schema.get().validate(body, newDecodeBudget());
            if (!violations.isEmpty()) {
                throw GatewayException.schemaViolation(violations);
            }
        }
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
        context.put("security", RequestVariables.security(session, language));
        Optional<ProgressiveResponse> output = Optional.ofNullable(stream);
        var request =
                new ActionRequest(
                        evaluateParams(),
                        http,
                        session,
                        operation.hasResponseTemplate(),
                        trace.options(),
                        output.map(parts -> progress -> parts.write("part", body(progress))),
                        () -> output.flatMap(ProgressiveResponse::backPressure));
        Optional<CircuitBreakerRegistry.Policy> breaker = operation.trafficPolicy().breaker();
        CompletionStage<ActionResult> performed =
                breaker.isPresent()
                        ? performWithCircuitBreaker(request, breaker.get())
                        : action.type().perform(request);
        return performed.whenComplete((result, failure) -> logServerError(request, result));
    }

    private void logServerError(ActionRequest request, @Nullable ActionResult result) {
        int status =
                switch (result) {
                    case ActionResult.Failed failed -> status(failed.error());
                    case ActionResult.DirectResponse direct -> direct.response().status();
                    case null, default -> 0;
                };
        if (status < 500 || http.exchange().isAborted()) {
            return;
        }
        String reason = "the upstream server returned this status, or its circuit breaker is open";
        if (result instanceof ActionResult.Failed failed) {
            reason =
                    errorUri(failed.error())
                            + ": "
                            + (failed.cause() == null ? message(failed.error()) : failed.cause());
        }
        UPSTREAM_LOG.warn(
                version.api(),
                List.of(operation.pointer(), status),
                "Upstream request failed",
                "api",
                version.api(),
                "method",
                operation.method(),
                "route",
                operation.resource().path(),
                "upstream",
                action.type().upstream(request.action()),
                "status",
                status,
                "realm",
                version.realm(),
                "authid",
                request.session().identity().authid(),
                "address",
                LogFields.address(http.connection()),
                "request_id",
                trace.id(),
                "reason",
                reason);
    }

    /**
     * Runs the action unless the circuit is open. Requests aborted by the client do not affect the
     * circuit breaker.
     */
    private CompletionStage<ActionResult> performWithCircuitBreaker(
            ActionRequest request, CircuitBreakerRegistry.Policy limit) {
        String upstream = action.type().upstream(request.action());
        String key =
                upstream.isEmpty()
                        ? version.api() + " " + operation.pointer()
                        : version.realm() + " " + action.type().name() + " " + upstream;
        if (!services.breakers().allowRequest(key, limit)) {
            String message = "circuit breaker is open after upstream failures; retry later";
            return respondWith(TrafficFilter.unavailable(message));
        }
        var aborted = new AtomicBoolean();
        http.exchange().onAbort(() -> aborted.set(true));
        CompletionStage<ActionResult> performed = action.type().perform(request);
        return performed.whenComplete(
                (result, failure) -> {
                    if (!aborted.get()) {
                        services.breakers().recordResult(key, isFailure(result));
                    }
                });
    }

    /**
     * Returns whether a result counts as a circuit breaker failure. An unregistered procedure does
     * not, since there is no callee to protect.
     */
    private boolean isFailure(@Nullable ActionResult actionResult) {
        return switch (actionResult) {
            case ActionResult.Succeeded done -> false;
            case ActionResult.Failed failed ->
                    status(failed.error()) >= 500
                            && !NO_PROCEDURE.equals(failed.error().get("error_uri"));
            case ActionResult.DirectResponse direct -> direct.response().status() >= 500;
            case null -> true;
        };
    }

    @SuppressWarnings("unchecked") // action parameters are a JSON object
    private Map<String, Object> evaluateParams() {
        Map<String, Object> params =
                evaluate(action.params()) instanceof Map<?, ?> fields
                        ? (Map<String, Object>) fields
                        : Map.of();
        if (action.query().isPresent()) {
            Template query = action.query().get();
            var variables =
                    RequestVariables.queryContext(
                            context, http.target().query(), query.referencedPaths(List.of()));
            params = new HashMap<>(params);
            params.put("query_string", String.valueOf(evaluate(query, variables)));
        }
        if (action.path().isEmpty()) {
            return params;
        }
        Template path = action.path().get();
        String rawPath = http.target().path();
        boolean hasCatchAll = operation.resource().path().endsWith(PathPattern.CATCH_ALL);
        var variables =
                RequestVariables.pathContext(
                        context,
                        rawPath,
                        hasCatchAll
                                ? RequestVariables.withExactCatchAll(bindings, rawPath)
                                : bindings,
                        path.referencedPaths(List.of()));
        var paramsWithPath = new HashMap<>(params);
        paramsWithPath.put("path", String.valueOf(evaluate(path, variables)));
        return paramsWithPath;
    }

    private @Nullable Object evaluate(Template template) {
        return evaluate(template, context);
    }

    private @Nullable Object evaluate(Template template, Map<String, ?> variables) {
        try {
            return template.evaluate(variables);
        } catch (EvaluationException e) {
            String message = String.valueOf(e.getMessage());
            if (e.path().startsWith("request")) {
                throw invalidData(400, message);
            }
            logTemplateFailure(e.pointer(), message);
            throw new GatewayException(
                    500,
                    INVALID_EXPRESSION,
                    "failed to evaluate an expression in the API specification");
        }
    }

    /**
     * Renders a response template. An invalid field, such as a header with a line break, yields 400
     * if it derives from the request, 500 if it is constant, and 502 otherwise.
     */
    private HttpResponse render(Template template, int defaultStatus) {
        try {
            return services.renderer().render(evaluate(template), responseType, defaultStatus);
        } catch (ResponseRenderer.InvalidResponseException e) {
            Set<String> reads = template.referencedPaths(e.fieldPath());
            String message = String.valueOf(e.getMessage());
            if (reads.stream().anyMatch(path -> path.startsWith("request"))) {
                throw invalidData(400, message);
            }
            logTemplateFailure(e.fieldPath(), message);
            throw reads.isEmpty()
                    ? new GatewayException(500, INVALID_EXPRESSION, message)
                    : new GatewayException(502, BAD_GATEWAY, message);
        }
    }

    /** Evaluates the {@code on_result} template for a result and returns only the body. */
    private @Nullable Object body(Map<String, Object> result) {
        context.put("action", Map.of("result", result));
        return evaluate(operation.onResult()) instanceof Map<?, ?> fields
                ? fields.get("body")
                : null;
    }

    private void finishStream(
            ProgressiveResponse stream,
            @Nullable ActionResult result,
            @Nullable Throwable failure) {
        try {
            if (result instanceof ActionResult.Succeeded done) {
                stream.write("result", body(done.result()));
            } else if (!stream.isCommitted()) {
                responseType = "application/json";
                stream.response()
                        .complete(result == null ? failureResponse(failure) : response(result));
            } else {
                Object error =
                        result instanceof ActionResult.Failed failed ? failed.error() : Map.of();
                stream.write("error", error);
            }
        } catch (RuntimeException e) {
            stream.response().complete(failureResponse(e));
        }
        stream.end();
    }

    private HttpResponse responseWithCaching(ActionResult actionResult) {
        HttpResponse response = response(actionResult);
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

    private HttpResponse response(ActionResult actionResult) {
        return switch (actionResult) {
            case ActionResult.DirectResponse direct -> direct.response();
            case ActionResult.Succeeded done -> {
                context.put("action", Map.of("result", done.result()));
                yield render(operation.onResult(), operation.createsResource() ? 201 : 200);
            }
            case ActionResult.Failed failed -> errorResponse(failed.error());
        };
    }

    private HttpResponse errorResponse(Map<String, Object> error) {
        int status = status(error);
        if (operation.onError().isEmpty()) {
            return GatewayException.response(status, errorUri(error), message(error));
        }
        var errorFields = new HashMap<>(error);
        errorFields.put("status_code", (long) status);
        context.put("action", Map.of("error", errorFields));
        return render(operation.onError().get(), status);
    }

    private int status(Map<String, Object> error) {
        return error.get("status_code") instanceof Number code
                ? code.intValue()
                : policy.statusCodes().forError(errorUri(error));
    }

    private static String message(Map<String, Object> error) {
        if (error.get("kwargs") instanceof Map<?, ?> kwargs && kwargs.get("message") != null) {
            return String.valueOf(kwargs.get("message"));
        }
        return error.get("args") instanceof List<?> args && !args.isEmpty()
                ? String.valueOf(args.getFirst())
                : errorUri(error);
    }

    private static String errorUri(Map<String, Object> error) {
        return String.valueOf(error.get("error_uri"));
    }

    private HttpResponse failureResponse(@Nullable Throwable failure) {
        Throwable cause = WampException.unwrap(failure);
        return switch (cause) {
            case GatewayException gatewayError -> gatewayError.toResponse();
            case DecodeLimitException tooLarge ->
                    GatewayException.response(502, BAD_GATEWAY, "the decoded result is too large");
            case WampException wampError -> {
                String uri = wampError.error().toString();
                String message = String.valueOf(wampError.payload().args());
                yield GatewayException.response(policy.statusCodes().forError(uri), uri, message);
            }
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
        throw switch (error.substring(error.lastIndexOf('.') + 1)) {
            case "authentication_failed",
                    "authentication_denied",
                    "no_matching_auth_method",
                    "no_such_principal",
                    "no_such_role" ->
                    RequestCredentials.unauthorized(version.realm(), policy.security());
            default ->
                    new GatewayException(
                            policy.statusCodes().forError(error),
                            error,
                            "failed to join the realm");
        };
    }

    private void logTemplateFailure(Object location, String reason) {
        if (LOG_THROTTLE.tryAcquire(version.api() + " " + location, System.nanoTime())) {
            LOG.warn(
                    "Cannot evaluate the template of API {} at {}: {}; responding with an error",
                    version.api(),
                    location,
                    reason);
        }
    }
}
