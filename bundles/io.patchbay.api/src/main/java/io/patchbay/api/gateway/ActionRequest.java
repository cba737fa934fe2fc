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
 * An action that is to be done.
 *
 * @param action its members, computed for this request
 * @param http what came
 * @param session acts for whoever sent it, in the realm of the API
 * @param hasResponseTemplate whether the specification says how the answer looks; else the action
 *     may give it
 * @param traceOptions options of a call by which it can be told where the call comes from
 * @param progressHandler takes results that come before the last one, if the client wants them;
 *     false says that it does not any more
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
