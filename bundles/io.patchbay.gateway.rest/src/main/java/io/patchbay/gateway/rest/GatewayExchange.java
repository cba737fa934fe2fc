package io.patchbay.gateway.rest;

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
import io.patchbay.support.plugin.Plugins;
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
    private static final String NO_PROCEDURE = WampError.NO_SUCH_PROCEDURE.toString();
    private static final String INVALID_EXPRESSION = "bondy.error.http_gateway.invalid_expression";

    private final Services services;
    private final ApiOperation operation;
    private final Action action;
    private final boolean isBodyDeferred;
    private final TraceContext trace;
    private final String language;
    private final Map<String, String> bindings;
    private final Map<String, Object> context = new HashMap<>();
    private HttpRequest http;
    private String responseType = "";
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
            Action action,
            HttpRequest http,
            Map<String, String> bindings,
            TraceContext trace,
            boolean isBodyDeferred) {
        this.isBodyDeferred = isBodyDeferred;
        this.services = services;
        this.operation = operation;
        this.action = action;
        this.http = http;
        this.bindings = bindings;
        this.trace = trace;
        List<String> languages = operation.resource().version().languages();
        this.language =
                MediaType.negotiate(http.header("accept-language"), languages)
                        .orElse(languages.isEmpty() ? "en" : languages.getFirst());
    }

    CompletionStage<HttpResponse> execute() {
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
        RequestPolicy policy = operation.requestPolicy();
        Uri realm = operation.resource().version().realm();
        Optional<ProgressiveResponse> stream = progressiveResponse();
        if (stream.isEmpty()) {
            responseType =
                    MediaType.negotiate(http.header("accept"), policy.provides())
                            .orElseThrow(
                                    () ->
                                            new GatewayException(
                                                    406,
                                                    GatewayException.INVALID_DATA,
                                                    "Accept header must allow one of "
                                                            + policy.provides()));
        }
        var auth = RequestCredentials.of(realm, policy.security(), http);
        SessionPool.PooledSession pooled =
                services.sessionPool()
                        .acquire(
                                realm,
                                auth.credentials(),
                                auth.connection(),
                                http.exchange().loop());
        CompletionStage<ActionResult> actionResult =
                pooled.session()
                        .exceptionally(this::throwJoinFailure)
                        .thenCompose(this::readBody)
                        .thenCompose(
                                session -> applyIdentityRateLimit(session, pooled.key(), stream))
                        .whenComplete((done, failure) -> pooled.release());
        return stream.isPresent()
                ? streamResponse(stream.get(), actionResult)
                : actionResult.thenApply(this::response);
    }

    /** Receives and decodes the body, now that the realm has accepted the client. */
    private CompletionStage<LocalSession> readBody(LocalSession session) {
        if (RequestCredentials.isRequired(operation.requestPolicy().security())
                && !session.identity().authmethod().equals("anonymous")) {
            http.exchange().markAuthenticated();
        }
        if (!isBodyDeferred) {
            decodeBody();
            return CompletableFuture.completedStage(session);
        }
        return http.exchange()
                .readBody()
                .handle(
                        (body, failure) -> {
                            if (body == null) {
                                throw new GatewayException(
                                        400,
                                        GatewayException.INVALID_DATA,
                                        "the body is incomplete");
                            }
                            http = http.withBody(body);
                            decodeBody();
                            return session;
                        });
    }

    private void decodeBody() {
        String given = MediaType.baseType(String.join(",", http.header("content-type")));
        try {
            Object body = services.bodyCodec().decode(given, http.body(), newDecodeBudget());
            validateBody(body);
            context.put(
                    "request",
                    RequestVariables.request(http, bindings, body, language, trace.id()));
        } catch (DecodeLimitException e) {
            throw new GatewayException(
                    413, GatewayException.INVALID_DATA, "the decoded body is too large");
        }
    }

    private DecodeBudget newDecodeBudget() {
        return new DecodeBudget(DecodeBudget.DEFAULT_LIMIT_BYTES, http.exchange()::reserveMemory);
    }

    private void validateBody(@Nullable Object body) {
        boolean isBodyOmitted = http.body().length == 0 && !operation.expectsBody();
        if (operation.trafficPolicy().schema().isPresent() && !isBodyOmitted) {
            BodySchema.chargeValidation(body, newDecodeBudget());
            List<BodySchema.Violation> violations =
                    operation.trafficPolicy().schema().get().validate(body);
            if (!violations.isEmpty()) {
                throw GatewayException.schemaViolation(violations);
            }
        }
    }

    /** Applies any per-user or per-key rate limit, then runs the action. */
    private CompletionStage<ActionResult> applyIdentityRateLimit(
            LocalSession session, String key, Optional<ProgressiveResponse> stream) {
        Optional<RateLimiter> limit = operation.trafficPolicy().rate();
        if (limit.isPresent() && !TrafficFilter.appliesBeforeAuthentication(limit.get().scope())) {
            RateLimiter rate = limit.get();
            boolean isUser = rate.scope() == RateLimiter.Scope.USER;
            RateLimiter.Decision decision =
                    rate.tryAcquire(isUser ? session.identity().authid() : key);
            if (!decision.isAllowed()) {
                return CompletableFuture.completedStage(
                        new ActionResult.DirectResponse(
                                TrafficFilter.tooManyRequests(rate, decision)));
            }
            responseDecorator =
                    response -> TrafficFilter.withRateLimitHeaders(response, rate, decision);
        }
        return perform(session, stream);
    }

    /**
     * Creates a progressive response if the {@code Accept} header explicitly lists a streaming
     * media type.
     */
    private Optional<ProgressiveResponse> progressiveResponse() {
        for (String mediaType : List.of(MediaType.EVENT_STREAM, MediaType.NDJSON)) {
            if (MediaType.isExplicitlyAccepted(http.header("accept"), mediaType)) {
                return Optional.of(new ProgressiveResponse(services.bodyCodec(), mediaType));
            }
        }
        return Optional.empty();
    }

    private CompletionStage<ActionResult> perform(
            LocalSession session, Optional<ProgressiveResponse> stream) {
        context.put("security", RequestVariables.security(session, language));
        Map<String, Object> params = evaluateParams();
        var request =
                new ActionRequest(
                        params,
                        http,
                        session,
                        operation.hasResponseTemplate(),
                        trace.options(),
                        stream.map(output -> progress -> output.write("part", body(progress))),
                        () -> stream.flatMap(ProgressiveResponse::backPressure));
        return operation.trafficPolicy().breaker().isPresent()
                ? performWithCircuitBreaker(request, operation.trafficPolicy().breaker().get())
                : action.type().perform(request);
    }

    /**
     * Runs the action unless the circuit is open. Requests aborted by the client do not affect the
     * circuit breaker.
     */
    private CompletionStage<ActionResult> performWithCircuitBreaker(
            ActionRequest request, CircuitBreakerRegistry.Policy limit) {
        String upstreamKey = upstreamKey(request.action());
        if (!services.breakers().allowRequest(upstreamKey, limit)) {
            return CompletableFuture.completedStage(
                    new ActionResult.DirectResponse(
                            TrafficFilter.unavailable(
                                    "circuit breaker is open after upstream failures;"
                                            + " retry later")));
        }
        var aborted = new AtomicBoolean();
        http.exchange().onAbort(() -> aborted.set(true));
        return action.type()
                .perform(request)
                .whenComplete(
                        (actionResult, failure) -> {
                            if (!aborted.get()) {
                                services.breakers()
                                        .recordResult(upstreamKey, isFailure(actionResult));
                            }
                        });
    }

    private String upstreamKey(Map<String, Object> params) {
        ApiVersion version = operation.resource().version();
        String upstream = action.type().upstream(params);
        return upstream.isEmpty()
                ? version.api() + " " + operation.pointer()
                : version.realm() + " " + action.type().name() + " " + upstream;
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
        if (action.path().isEmpty()) {
            return params;
        }
        Template path = action.path().get();
        var variables =
                RequestVariables.pathContext(context, bindings, path.referencedPaths(List.of()));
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
            boolean isClientError = e.path().startsWith("request");
            if (!isClientError) {
                LOG.warn(
                        "Template evaluation failed for API {} at {}: {}",
                        operation.resource().version().api(),
                        e.pointer(),
                        e.getMessage());
            }
            throw isClientError
                    ? new GatewayException(
                            400, GatewayException.INVALID_DATA, String.valueOf(e.getMessage()))
                    : new GatewayException(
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
                throw new GatewayException(400, GatewayException.INVALID_DATA, message);
            }
            LOG.warn(
                    "Template evaluation failed for API {} at {}: {}",
                    operation.resource().version().api(),
                    e.fieldPath(),
                    message);
            throw reads.isEmpty()
                    ? new GatewayException(500, INVALID_EXPRESSION, message)
                    : new GatewayException(502, "bondy.error.bad_gateway", message);
        }
    }

    /** Evaluates the {@code on_result} template for a result and returns only the body. */
    private @Nullable Object body(Map<String, Object> result) {
        context.put("action", Map.of("result", result));
        return evaluate(operation.onResult()) instanceof Map<?, ?> fields
                ? fields.get("body")
                : null;
    }

    private CompletionStage<HttpResponse> streamResponse(
            ProgressiveResponse stream, CompletionStage<ActionResult> actionResult) {
        actionResult.whenComplete(
                (finalResult, failure) -> finishStream(stream, finalResult, failure));
        return stream.response();
    }

    private void finishStream(
            ProgressiveResponse stream,
            @Nullable ActionResult finalResult,
            @Nullable Throwable failure) {
        try {
            if (finalResult instanceof ActionResult.Succeeded done) {
                stream.write("result", body(done.result()));
            } else if (!stream.isCommitted()) {
                responseType = "application/json";
                stream.response()
                        .complete(
                                finalResult == null
                                        ? failureResponse(failure)
                                        : response(finalResult));
            } else {
                stream.write(
                        "error",
                        finalResult instanceof ActionResult.Failed failed
                                ? failed.error()
                                : Map.of());
            }
        } catch (RuntimeException e) {
            stream.response().complete(failureResponse(e));
        }
        stream.end();
    }

    private HttpResponse response(ActionResult actionResult) {
        return switch (actionResult) {
            case ActionResult.DirectResponse direct -> direct.response();
            case ActionResult.Succeeded done -> {
                context.put("action", Map.of("result", done.result()));
                yield render(operation.onResult(), defaultStatus());
            }
            case ActionResult.Failed failed -> errorResponse(failed.error());
        };
    }

    private int defaultStatus() {
        boolean isCreated =
                operation.method().equals("POST") && operation.resource().isCollection();
        return isCreated ? 201 : 200;
    }

    private HttpResponse errorResponse(Map<String, Object> error) {
        int status = status(error);
        if (operation.onError().isEmpty()) {
            return new GatewayException(
                            status, String.valueOf(error.get("error_uri")), message(error))
                    .toResponse();
        }
        var errorFields = new HashMap<>(error);
        errorFields.put("status_code", (long) status);
        context.put("action", Map.of("error", errorFields));
        return render(operation.onError().get(), status);
    }

    private int status(Map<String, Object> error) {
        return error.get("status_code") instanceof Number code
                ? code.intValue()
                : operation
                        .requestPolicy()
                        .statusCodes()
                        .forError(String.valueOf(error.get("error_uri")));
    }

    private static String message(Map<String, Object> error) {
        if (error.get("kwargs") instanceof Map<?, ?> kwargs && kwargs.get("message") != null) {
            return String.valueOf(kwargs.get("message"));
        }
        return error.get("args") instanceof List<?> args && !args.isEmpty()
                ? String.valueOf(args.getFirst())
                : String.valueOf(error.get("error_uri"));
    }

    private HttpResponse failureResponse(@Nullable Throwable failure) {
        Throwable cause = WampException.unwrap(failure);
        return switch (cause) {
            case GatewayException gatewayError -> gatewayError.toResponse();
            case DecodeLimitException tooLarge ->
                    new GatewayException(
                                    502,
                                    "bondy.error.bad_gateway",
                                    "the decoded result is too large")
                            .toResponse();
            case WampException wampError ->
                    new GatewayException(
                                    operation
                                            .requestPolicy()
                                            .statusCodes()
                                            .forError(wampError.error().toString()),
                                    wampError.error().toString(),
                                    String.valueOf(wampError.payload().args()))
                            .toResponse();
            case null, default -> {
                Plugins.logFailure(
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
        RequestPolicy policy = operation.requestPolicy();
        String error = wampError.error().toString();
        throw switch (error.substring(error.lastIndexOf('.') + 1)) {
            case "authentication_failed",
                    "authentication_denied",
                    "no_matching_auth_method",
                    "no_such_principal",
                    "no_such_role" ->
                    RequestCredentials.unauthorized(
                            operation.resource().version().realm(), policy.security());
            default ->
                    new GatewayException(
                            policy.statusCodes().forError(error),
                            error,
                            "failed to join the realm");
        };
    }
}
