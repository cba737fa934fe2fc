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
import io.patchbay.gateway.rest.spec.ErrorStatusMapping;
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
 * The error of a failed action.
 *
 * @param status the status that the action chose, or else the one that the API maps the URI to
 */
record ActionError(String uri, int status, String message) {

    static ActionError of(ActionResult.Failed failed, ErrorStatusMapping statuses) {
        Map<String, Object> fields = failed.error();
        String uri = String.valueOf(fields.get("error_uri"));
        int status = fields.get("status_code") instanceof Number code ? code.intValue() : statuses.forError(uri);
        return new ActionError(uri, status, message(fields).orElse(uri));
    }

    private static Optional<String> message(Map<String, Object> fields) {
        if (fields.get("kwargs") instanceof Map<?, ?> kwargs && kwargs.get("message") != null) {
            return Optional.of(String.valueOf(kwargs.get("message")));
        }
        return fields.get("args") instanceof List<?> args && !args.isEmpty()
                ? Optional.of(String.valueOf(args.getFirst()))
                : Optional.empty();
    }

    /** An unregistered procedure is not an upstream failure, since there is no callee to protect. */
    boolean isUpstreamFailure() {
        return status >= 500 && !uri.equals(WampError.NO_SUCH_PROCEDURE.toString());
    }
}
