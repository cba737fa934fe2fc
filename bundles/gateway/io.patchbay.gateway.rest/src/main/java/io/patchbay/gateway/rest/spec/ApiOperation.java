package io.patchbay.gateway.rest.spec;

import io.patchbay.api.gateway.GatewayActionHandler;
import io.patchbay.expression.Template;
import io.patchbay.gateway.rest.action.ForwardTemplates;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The action and response templates for one HTTP method of a path. Immutable.
 *
 * @param pointer the JSON Pointer of the operation in the specification
 * @param method the HTTP method in upper case
 * @param action the action, or empty for an OPTIONS operation without one
 * @param hasResponseTemplate whether the specification defines {@code response.on_result}
 * @param onResult the template for the status, headers and body of a successful response
 * @param onError the template for error responses, or empty for the default problem details
 * @param isStreamed whether the request body can be streamed to the action
 * @param requestSchema the normalized schema of the body, or an empty map
 * @param parameters the declared parameters
 * @param isBodyRequired the value of {@code body_required}, if it is set
 * @param source the source definition
 */
public record ApiOperation(
        ApiResource resource,
        String pointer,
        String method,
        RequestPolicy requestPolicy,
        Optional<Action> action,
        boolean hasResponseTemplate,
        Template onResult,
        Optional<Template> onError,
        long bodyMaxBytes,
        Duration bodyTimeout,
        Duration timeout,
        TrafficPolicy trafficPolicy,
        boolean isStreamed,
        Object requestSchema,
        List<Parameter> parameters,
        Optional<Boolean> isBodyRequired,
        Map<String, Object> source) {

    /** Returns whether requests with this method normally have a body (RFC 9110 section 9.3). */
    public boolean expectsBody() {
        return List.of("POST", "PUT", "PATCH").contains(method);
    }

    /**
     * Returns whether {@code parameters} is present, which also enables typed and multipart forms.
     */
    public boolean isTyped() {
        return source.containsKey("parameters");
    }

    /** Returns whether the default success status is 201 Created. */
    public boolean createsResource() {
        return method.equals("POST") && resource.isCollection();
    }

    /** Returns the {@code info} documentation object, or an empty map. */
    public Map<?, ?> info() {
        return source.get("info") instanceof Map<?, ?> info ? info : Map.of();
    }

    /**
     * A compiled action.
     *
     * @param params the action parameters, evaluated for each request
     * @param forward the further parameters of a {@code forward} action
     */
    public record Action(
            GatewayActionHandler type, Template params, Optional<ForwardTemplates> forward) {}
}
