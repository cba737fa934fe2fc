package io.patchbay.gateway.rest.action;

import io.patchbay.api.gateway.ActionRequest;
import io.patchbay.api.gateway.ActionResult;
import io.patchbay.api.gateway.GatewayActionHandler;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The {@code static} action, which has no side effects. The response is defined by {@code
 * response.on_result}.
 */
public final class StaticAction implements GatewayActionHandler {
    @Override
    public String name() {
        return "static";
    }

    @Override
    public Map<String, Object> defaults() {
        return Map.of("headers", Map.of(), "body", "");
    }

    @Override
    public Map<String, String> validate(Map<String, ?> constants, Set<String> dynamicFields) {
        return Map.of();
    }

    @Override
    public CompletionStage<ActionResult> perform(ActionRequest request) {
        return CompletableFuture.completedStage(new ActionResult.Succeeded(request.action()));
    }
}
