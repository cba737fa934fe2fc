package io.patchbay.gateway.rest;

import static io.patchbay.gateway.rest.GatewayException.invalidData;

import io.patchbay.api.gateway.ActionResult;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.expression.EvaluationException;
import io.patchbay.expression.Template;
import io.patchbay.gateway.rest.spec.ApiOperation;
import io.patchbay.gateway.rest.spec.ApiOperation.Action;
import io.patchbay.support.log.RateLimitedLog;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** Evaluates the templates of an operation for one request. Calls must not be concurrent. */
final class TemplateEvaluator {
    private static final RateLimitedLog LOG =
            new RateLimitedLog(LoggerFactory.getLogger(TemplateEvaluator.class), 5, 100);
    private static final String INVALID_EXPRESSION = "bondy.error.http_gateway.invalid_expression";

    private final ApiOperation operation;
    private final ResponseRenderer renderer;
    private final Map<String, Object> variables = new HashMap<>();

    TemplateEvaluator(ApiOperation operation, ResponseRenderer renderer) {
        this.operation = operation;
        this.renderer = renderer;
    }

    void set(String variable, Object value) {
        variables.put(variable, value);
    }

    /**
     * Returns the parameters of the action.
     *
     * @param bindings the values of the path variables, still percent-encoded
     */
    Map<String, Object> actionParams(HttpRequest http, Map<String, String> bindings) {
        Action action = operation.action().orElseThrow();
        DecodeBudget budget = http.exchange().openDecodeBudget();
        var params = new LinkedHashMap<String, Object>();
        if (evaluate(action.params(), budget) instanceof Map<?, ?> fields) {
            fields.forEach((name, value) -> params.put(name.toString(), value));
        }
        try {
            action.forward()
                    .ifPresent(it -> it.evaluate(variables, http, bindings, params, budget));
        } catch (EvaluationException e) {
            throw toGatewayException(e);
        } catch (IllegalArgumentException e) {
            throw invalidData(400, "cannot forward the request: " + e.getMessage());
        }
        return params;
    }

    /** Evaluates the {@code on_result} template for a result and returns only the body. */
    @Nullable Object resultBody(Map<String, Object> result, DecodeBudget budget) {
        set("action", Map.of("result", result));
        try {
            return evaluate(operation.onResult(), budget) instanceof Map<?, ?> fields
                    ? fields.get("body")
                    : null;
        } finally {
            variables.remove("action"); // a part is no longer charged once it has been written
        }
    }

    /** Opens a budget for producing a response or a part, which exists in two copies. */
    DecodeBudget openOutputBudget() {
        return NodeMemory.SHARED
                .realm(operation.resource().version().realm())
                .openDecodeBudget("a gateway response", 2 * DecodeBudget.DEFAULT_LIMIT_BYTES);
    }

    HttpResponse response(ActionResult result, String mediaType) {
        return switch (result) {
            case ActionResult.DirectResponse direct -> direct.response();
            case ActionResult.Succeeded done -> {
                set("action", Map.of("result", done.result()));
                yield render(
                        operation.onResult(), mediaType, operation.createsResource() ? 201 : 200);
            }
            case ActionResult.Failed failed -> errorResponse(failed, mediaType);
        };
    }

    private HttpResponse errorResponse(ActionResult.Failed failed, String mediaType) {
        var error = ActionError.of(failed, operation.requestPolicy().statusCodes());
        if (operation.onError().isEmpty()) {
            return error.toResponse();
        }
        var fields = new HashMap<>(failed.error());
        fields.put("status_code", (long) error.status());
        set("action", Map.of("error", fields));
        return render(operation.onError().get(), mediaType, error.status());
    }

    private @Nullable Object evaluate(Template template, DecodeBudget budget) {
        try {
            return template.evaluate(variables, budget);
        } catch (EvaluationException e) {
            throw toGatewayException(e);
        }
    }

    private GatewayException toGatewayException(EvaluationException e) {
        String message = String.valueOf(e.getMessage());
        if (e.path().startsWith("request")) {
            return invalidData(400, message);
        }
        logTemplateFailure(e.pointer(), message);
        return new GatewayException(
                500,
                INVALID_EXPRESSION,
                "failed to evaluate an expression in the API specification");
    }

    /**
     * Renders a response template. An invalid field, such as a header with a line break, yields 400
     * if it derives from the request, 500 if it is constant, and 502 otherwise.
     */
    private HttpResponse render(Template template, String mediaType, int defaultStatus) {
        try (DecodeBudget budget = openOutputBudget()) {
            return renderer.render(evaluate(template, budget), mediaType, defaultStatus, budget);
        } catch (ResponseRenderer.InvalidResponseException e) {
            Set<String> reads = template.referencedPaths(e.fieldPath());
            String message = String.valueOf(e.getMessage());
            if (reads.stream().anyMatch(path -> path.startsWith("request"))) {
                throw invalidData(400, message);
            }
            logTemplateFailure(e.fieldPath(), message);
            throw reads.isEmpty()
                    ? new GatewayException(500, INVALID_EXPRESSION, message)
                    : new GatewayException(502, GatewayException.BAD_GATEWAY, message);
        }
    }

    private void logTemplateFailure(Object location, String reason) {
        String api = operation.resource().version().api();
        LOG.atWarn(api + " " + location)
                .log(
                        "Cannot evaluate the template of API {} at {}: {}; responding with an error",
                        api,
                        location,
                        reason);
    }
}
