package io.patchbay.gateway.rest;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.patchbay.api.gateway.ActionRequest;
import io.patchbay.api.gateway.ActionResult;
import io.patchbay.api.gateway.GatewayActionHandler;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.outbound.OutboundException;
import io.patchbay.api.outbound.OutboundException.Reason;
import io.patchbay.api.session.WampException;
import io.patchbay.gateway.rest.action.ForwardAction;
import io.patchbay.gateway.rest.action.ResponseObserver;
import io.patchbay.gateway.rest.spec.ApiOperation;
import io.patchbay.gateway.rest.spec.ApiVersion;
import io.patchbay.gateway.rest.traffic.CircuitBreakerRegistry;
import io.patchbay.support.log.LogFields;
import io.patchbay.support.log.RateLimitedLog;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;

/** Runs the action of one request behind its circuit breaker, and logs upstream failures. */
final class ActionRunner {
    private static final RateLimitedLog UPSTREAM_LOG =
            new RateLimitedLog(LoggerFactory.getLogger(ActionRunner.class));

    private final ApiOperation operation;
    private final CircuitBreakerRegistry breakers;
    private final String requestId;

    /** The server of the last attempt, which is one of several that a forward action names. */
    private volatile @Nullable String server;

    ActionRunner(ApiOperation operation, CircuitBreakerRegistry breakers, String requestId) {
        this.operation = operation;
        this.breakers = breakers;
        this.requestId = requestId;
    }

    CompletionStage<ActionResult> run(ActionRequest request) {
        return operation
                .trafficPolicy()
                .breaker()
                .map(limit -> runWithCircuitBreaker(request, limit))
                .orElseGet(() -> perform(request));
    }

    private CompletionStage<ActionResult> perform(ActionRequest request) {
        CompletionStage<ActionResult> pending =
                handler() instanceof ForwardAction forward
                        ? forward.perform(request, origin -> server = origin)
                        : handler().perform(request);
        return pending.whenComplete((result, failure) -> logIfServerError(request, result));
    }

    private GatewayActionHandler handler() {
        return operation.action().orElseThrow().type();
    }

    /**
     * Runs the action unless the circuit is open. The result counts when the response ends, unless
     * the client or this node has caused a failure.
     */
    private CompletionStage<ActionResult> runWithCircuitBreaker(
            ActionRequest request, CircuitBreakerRegistry.Policy limit) {
        ApiVersion version = operation.resource().version();
        String upstream = handler().upstream(request.action());
        String key =
                upstream.isEmpty()
                        ? version.api() + " " + operation.pointer()
                        : version.realm() + " " + handler().name() + " " + upstream;
        if (!breakers.allowRequest(key, limit)) {
            String message = "circuit breaker is open after upstream failures; retry later";
            logIfServerError(request, 503, "the circuit breaker is open");
            return completedStage(
                    new ActionResult.DirectResponse(TrafficFilter.unavailable(message)));
        }
        var aborted = new AtomicBoolean();
        request.http().exchange().onAbort(() -> aborted.set(true));
        BiConsumer<Boolean, @Nullable Throwable> record =
                (isFailure, cause) -> {
                    if (!aborted.get() && !isOwnFault(cause)) {
                        breakers.recordResult(key, isFailure);
                    }
                };
        return perform(request)
                .whenComplete(
                        (result, failure) -> {
                            if (!(result instanceof ActionResult.DirectResponse)) {
                                Throwable cause =
                                        result instanceof ActionResult.Failed failed
                                                ? failed.cause()
                                                : failure;
                                record.accept(isUpstreamFailure(result), cause);
                            }
                        })
                .thenApply(
                        result ->
                                result instanceof ActionResult.DirectResponse direct
                                        ? observe(key, direct.response(), record)
                                        : result);
    }

    private ActionResult observe(
            String key, HttpResponse response, BiConsumer<Boolean, @Nullable Throwable> record) {
        if (response.status() >= 500) {
            record.accept(true, null);
            return new ActionResult.DirectResponse(response);
        }
        breakers.recordResponseHead(key);
        return new ActionResult.DirectResponse(
                ResponseObserver.observe(response, cause -> record.accept(cause != null, cause)));
    }

    private static boolean isOwnFault(@Nullable Throwable failure) {
        return switch (WampException.unwrap(failure)) {
            case DecodeLimitException refusal -> refusal.isTemporary();
            case OutboundException it ->
                    it.reason() == Reason.REQUEST_BODY || it.reason() == Reason.OVERLOADED;
            case null, default -> false;
        };
    }

    private boolean isUpstreamFailure(@Nullable ActionResult result) {
        return result == null
                || (result instanceof ActionResult.Failed failed
                        && error(failed).isUpstreamFailure());
    }

    private ActionError error(ActionResult.Failed failed) {
        return ActionError.of(failed, operation.requestPolicy().statusCodes());
    }

    private void logIfServerError(ActionRequest request, @Nullable ActionResult result) {
        if (result instanceof ActionResult.Failed failed) {
            ActionError error = error(failed);
            Object detail =
                    switch (failed.cause()) {
                        case null -> error.message();
                        case IOException it when it.getMessage() != null -> it.getMessage();
                        default -> error.message() + ": " + failed.cause();
                    };
            logIfServerError(request, error.status(), error.uri() + ": " + detail);
        } else if (result instanceof ActionResult.DirectResponse direct) {
            logIfServerError(
                    request, direct.response().status(), "the upstream returned this status");
        }
    }

    private void logIfServerError(ActionRequest request, int status, String reason) {
        if (status < 500 || request.http().exchange().isAborted()) {
            return;
        }
        String api = operation.resource().version().api();
        UPSTREAM_LOG.warn(
                api,
                List.of(operation.pointer(), status),
                "Upstream request failed",
                "api",
                api,
                "method",
                operation.method(),
                "route",
                operation.resource().path(),
                "upstream",
                server == null ? handler().upstream(request.action()) : server,
                "status",
                status,
                "realm",
                request.session().realm(),
                "authid",
                request.session().identity().authid(),
                "address",
                LogFields.address(request.http().connection()),
                "request_id",
                requestId,
                "reason",
                reason);
    }
}
