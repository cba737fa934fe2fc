package io.patchbay.api.gateway;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.session.LocalSession;
import io.patchbay.wamp.Dict;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A request to execute a gateway action.
 *
 * @param action the action's fields, evaluated for this request
 * @param http the HTTP request
 * @param session the session that acts for the HTTP client in the API's realm
 * @param hasResponseTemplate whether the API specification defines the response; otherwise the
 *     action may supply it
 * @param traceOptions the call options that propagate the trace context
 * @param progressHandler receives progressive results, if the client requested them; returns false
 *     once the client no longer accepts them
 * @param backPressure queried after each part; a stage asks the action to delay further parts until
 *     it completes
 */
public record ActionRequest(
        Map<String, Object> action,
        HttpRequest http,
        LocalSession session,
        boolean hasResponseTemplate,
        Dict traceOptions,
        Optional<Predicate<Map<String, Object>>> progressHandler,
        Supplier<Optional<CompletionStage<?>>> backPressure) {}
