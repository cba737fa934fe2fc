package io.patchbay.management.rest.api;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.http.HttpExchange;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.session.LocalSession;
import io.patchbay.json.Json;
import io.patchbay.wamp.DecodedPayload;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.DecodeBudget;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** A call to an arbitrary procedure that is named in the request body. */
record GenericCallRequest(Uri procedure, Dict options, Payload payload) {
    static final String PATH = "/services/call";

    /**
     * @throws AdminApiException if {@code procedure} is missing or a field is unknown or has the
     *     wrong type
     */
    static GenericCallRequest of(HttpRequest request) {
        try {
            ConfigReader fields =
                    ConfigReader.of("request body", ArgumentBinder.parseBody(request));
            fields.rejectUnknownKeys(List.of("procedure", "options", "args", "kwargs"));
            var options = new LinkedHashMap<>(AdminApi.DEFAULT_CALL_OPTIONS.asMap());
            options.putAll(fields.get("options").asMap());
            List<Object> args =
                    switch (fields.value("args")) {
                        case null -> List.of();
                        case List<?> list -> Collections.unmodifiableList(list);
                        default -> throw fields.invalid("args", "an array");
                    };
            return new GenericCallRequest(
                    Uri.of(fields.get("procedure").asString()),
                    Dict.of(options),
                    Payload.of(args, fields.get("kwargs").asMap()));
        } catch (ConfigException e) {
            throw e.isMissing()
                    ? new AdminApiException(
                            400, "bondy.error.missing_required_value", e.getMessage())
                    : AdminApiException.invalid(e.getMessage());
        }
    }

    CompletionStage<HttpResponse> execute(LocalSession session, HttpExchange exchange) {
        return session.call(procedure, options, payload)
                .thenApply(result -> response(result, exchange));
    }

    private static HttpResponse response(Payload payload, HttpExchange exchange) {
        try (DecodeBudget budget = exchange.openDecodeBudget()) {
            DecodedPayload result = payload.decode(budget);
            var body = new LinkedHashMap<String, Object>();
            body.put("args", result.args());
            body.put("kwargs", result.kwargs());
            Json.chargeOutput(body, budget);
            return AdminApi.withUnansweredNodes(JsonResponse.of(200, body), result);
        }
    }
}
