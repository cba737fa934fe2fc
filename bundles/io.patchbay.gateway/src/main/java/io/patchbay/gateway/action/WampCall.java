package io.patchbay.gateway.action;

import io.patchbay.api.gateway.ActionRequest;
import io.patchbay.api.gateway.ActionType;
import io.patchbay.api.gateway.Outcome;
import io.patchbay.api.session.LocalSession;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * {@code wamp_call}: calls a procedure as whoever sent the request. The call has the timeout of the
 * action, and ends when the client leaves.
 */
public final class WampCall implements ActionType {
    private static final String PROCEDURE = "procedure";

    @Override
    public String name() {
        return "wamp_call";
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
    public Map<String, String> faults(Map<String, ?> known, Set<String> later) {
        return Members.faults(known, later, PROCEDURE);
    }

    @Override
    public String upstream(Map<String, ?> action) {
        return String.valueOf(action.get(PROCEDURE));
    }

    @Override
    public CompletionStage<Outcome> perform(ActionRequest request) {
        var members = new Members(request.action());
        Dict options = members.options(request.trace());
        if (!options.has("timeout")) {
            options = options.with("timeout", members.millis("timeout"));
        }
        if (request.parts().isPresent()) {
            options = options.with("receive_progress", true);
        }
        var call = new Ongoing(request);
        return call.begin(members, options);
    }

    /** A call and whether its results in parts are still wanted. */
    private static final class Ongoing implements LocalSession.PartHandler {
        private final ActionRequest request;
        private volatile boolean isUnwanted;

        Ongoing(ActionRequest request) {
            this.request = request;
        }

        CompletionStage<Outcome> begin(Members members, Dict options) {
            LocalSession.Call call =
                    request.session()
                            .begin(members.uri(PROCEDURE), options, members.payload(), this);
            request.http().exchange().onGone(call::cancel);
            if (isUnwanted) {
                call.cancel();
            }
            return call.result()
                    .handle(
                            (result, failure) ->
                                    failure == null
                                            ? new Outcome.Done(
                                                    view(result.details(), result.payload()))
                                            : Members.failed(failure));
        }

        @Override
        public Optional<CompletionStage<?>> backPressure() {
            return request.backPressure().get();
        }

        @Override
        public void onPart(Dict details, Payload payload) {
            if (request.parts().isPresent()
                    && !isUnwanted
                    && !request.parts().get().test(view(details, payload))) {
                isUnwanted = true;
            }
        }
    }

    private static Map<String, Object> view(Dict details, Payload payload) {
        var view = new HashMap<String, Object>();
        Payload values = payload.decoded();
        view.put("args", values.args());
        view.put("arguments", values.args());
        view.put("kwargs", values.kwargs());
        view.put("arguments_kw", values.kwargs());
        view.put("details", details.asMap());
        return view;
    }
}
