package io.patchbay.gateway.rest.action;

import static io.patchbay.gateway.rest.action.WampActionParams.toVariables;

import io.patchbay.api.gateway.ActionRequest;
import io.patchbay.api.gateway.ActionResult;
import io.patchbay.api.gateway.GatewayActionHandler;
import io.patchbay.api.session.LocalSession;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The {@code wamp_call} action, which calls a procedure with the identity of the HTTP client. The
 * call uses the action's timeout and is canceled when the client disconnects.
 */
public final class WampCallAction implements GatewayActionHandler {
    private static final String PROCEDURE = "procedure";

    @Override
    public String name() {
        return "wamp_call";
    }

    @Override
    public Set<String> fieldsWithoutDefault() {
        return Set.of(PROCEDURE);
    }

    @Override
    public Map<String, Object> defaults() {
        return Map.of(
                "options", Map.of(),
                "args", List.of(),
                "kwargs", Map.of(),
                "timeout", "{{defaults.timeout}}");
    }

    @Override
    public Map<String, String> validate(Map<String, ?> constants, Set<String> dynamicFields) {
        return WampActionParams.validate(constants, dynamicFields, PROCEDURE);
    }

    @Override
    public String upstream(Map<String, ?> action) {
        return String.valueOf(action.get(PROCEDURE));
    }

    @Override
    public CompletionStage<ActionResult> perform(ActionRequest request) {
        var params = new WampActionParams(request.action());
        Dict options = params.options(request.traceOptions());
        if (!options.has("timeout")) {
            options = options.with("timeout", params.millis("timeout"));
        }
        if (request.progressHandler().isPresent()) {
            options = options.with("receive_progress", true);
        }
        return new PendingCall(request).start(params, options);
    }

    /** An in-flight call that tracks whether the client still accepts progressive results. */
    private static final class PendingCall implements LocalSession.ProgressHandler {
        private final ActionRequest request;

        /**
         * Completes if a part cannot be decoded. That ends the call, or the client would miss it.
         */
        private final CompletableFuture<DecodeLimitException> refusal = new CompletableFuture<>();

        private volatile boolean progressRejected;

        PendingCall(ActionRequest request) {
            this.request = request;
        }

        CompletionStage<ActionResult> start(WampActionParams params, Dict options) {
            LocalSession.Call call =
                    request.session()
                            .startCall(params.uri(PROCEDURE), options, params.payload(), this);
            request.http().exchange().onAbort(call::cancel);
            if (progressRejected) {
                call.cancel();
            }
            var unused = refusal.thenRun(call::cancel);
            return call.result().handle(this::toResult);
        }

        private ActionResult toResult(LocalSession.Result result, @Nullable Throwable failure) {
            if (refusal.isDone()) {
                throw refusal.join();
            }
            DecodeBudget budget = request.http().exchange().openDecodeBudget();
            return failure == null
                    ? new ActionResult.Succeeded(
                            toVariables(result.details(), result.payload(), budget))
                    : WampActionParams.toErrorResult(failure, budget);
        }

        @Override
        public Optional<CompletionStage<?>> backPressure() {
            return request.backPressure().get();
        }

        @Override
        public void onProgress(Dict details, Payload payload) {
            if (request.progressHandler().isEmpty() || progressRejected) {
                return;
            }
            try (DecodeBudget budget = request.session().openDecodeBudget()) {
                progressRejected =
                        !request.progressHandler()
                                .get()
                                .test(toVariables(details, payload, budget));
            } catch (DecodeLimitException e) {
                progressRejected = true;
                refusal.complete(e);
            }
        }
    }
}
