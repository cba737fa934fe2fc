package io.patchbay.gateway.rest.action;

import io.patchbay.api.gateway.ActionRequest;
import io.patchbay.api.gateway.ActionResult;
import io.patchbay.api.gateway.GatewayActionHandler;
import io.patchbay.wamp.Dict;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * The {@code wamp_publish} action, which publishes an event with the identity of the HTTP client.
 */
public final class WampPublishAction implements GatewayActionHandler {
    private static final String TOPIC = "topic";

    @Override
    public String name() {
        return "wamp_publish";
    }

    @Override
    public Set<String> fieldsWithoutDefault() {
        return Set.of(TOPIC);
    }

    @Override
    public Map<String, Object> defaults() {
        return Map.of("options", Map.of(), "args", List.of(), "kwargs", Map.of());
    }

    @Override
    public Map<String, String> validate(Map<String, ?> constants, Set<String> dynamicFields) {
        return WampActionParams.validate(constants, dynamicFields, TOPIC);
    }

    @Override
    public CompletionStage<ActionResult> perform(ActionRequest request) {
        var params = new WampActionParams(request.action());
        Dict options = params.options(request.traceOptions());
        return request.session()
                .publish(params.uri(TOPIC), options, params.payload())
                .<ActionResult>thenApply(
                        id -> new ActionResult.Succeeded(Map.of("publication_id", id)))
                .exceptionally(
                        failure ->
                                WampActionParams.toErrorResult(
                                        failure, request.http().exchange().openDecodeBudget()));
    }
}
