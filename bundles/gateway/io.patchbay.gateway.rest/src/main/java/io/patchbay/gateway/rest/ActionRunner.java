package io.patchbay.gateway.rest;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.patchbay.api.gateway.ActionRequest;
import io.patchbay.api.gateway.ActionResult;
import io.patchbay.api.gateway.GatewayActionHandler;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.outbound.OutboundException;
import io.patchbay.api.outbound.OutboundException.Reason;
import io.patchbay.api.session.WampException;
import io.patchbay.gateway.rest.action.ResponseObserver;
import io.patchbay.gateway.rest.spec.ApiOperation;
import io.patchbay.gateway.rest.spec.ApiVersion;
import io.patchbay.gateway.rest.traffic.CircuitBreakerRegistry;
import io.patchbay.support.log.LogFields;
import io.patchbay.support.log.RateLimitedLog;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;

/** Runs the action of one request behind its circuit breaker, and logs upstream failures. */
record ActionRunner(ApiOperation operation, CircuitBreakerRegistry breakers, String requestId) {
    private static final RateLimitedLog UPSTREAM_LOG =
            new RateLimitedLog(LoggerFactory.getLogger(ActionRunner.class));

    CompletionStage<ActionResult> run(ActionRequest request) {
        return operation
                .trafficPolicy()
                .breaker()
                .map(limit -> runWithCircuitBreaker(request, limit))
                .orElseGet(() -> handler().perform(request))
                .whenComplete((result, failure) -> logIfServerError(request, result));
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
        return handler()
                .perform(request)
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
                                        ? observe(direct.response(), record)
                                        : result);
    }

    private static ActionResult observe(
            HttpResponse response, BiConsumer<Boolean, @Nullable Throwable> record) {
        if (response.status() >= 500) {
            record.accept(true, null);
            return new ActionResult.DirectResponse(response);
        }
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
            Object detail = failed.cause() == null ? error.message() : failed.cause();
            logIfServerError(request, error.status(), error.uri() + ": " + detail);
        } else if (result instanceof ActionResult.DirectResponse direct) {
            String reason =
                    "the upstream server returned this status, or its circuit breaker is open";
            logIfServerError(request, direct.response().status(), reason);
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
                handler().upstream(request.action()),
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
