package io.patchbay.management.rest.api;

import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.session.LocalSession;
import io.patchbay.management.rest.JsonResponse;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** A call to an arbitrary procedure that is named in the request body. */
record GenericCallRequest(Uri procedure, Dict options, Payload payload) {
    static final String PATH = "/services/call";

    /**
     * @throws AdminApiException if {@code procedure} is missing or a field has the wrong type
     */
    static GenericCallRequest of(Map<?, ?> body) {
        if (!(body.get("procedure") instanceof String procedure)) {
            throw new AdminApiException(
                    400,
                    "bondy.error.missing_required_value",
                    "body field 'procedure' is missing, expected a URI");
        }
        var options = new LinkedHashMap<>(AdminApi.DEFAULT_CALL_OPTIONS.asMap());
        options.putAll(object(body, "options"));
        return new GenericCallRequest(
                Uri.of(procedure),
                Dict.of(options),
                Payload.of(list(body, "args"), object(body, "kwargs")));
    }

    private static List<Object> list(Map<?, ?> body, String name) {
        return switch (body.get(name)) {
            case null -> List.of();
            case List<?> list -> list.stream().map(Object.class::cast).toList();
            default -> throw AdminApiException.invalid("body field '" + name + "' must be a list");
        };
    }

    private static Map<String, Object> object(Map<?, ?> body, String name) {
        return switch (body.get(name)) {
            case null -> Map.of();
            case Map<?, ?> map -> {
                var object = new LinkedHashMap<String, Object>();
                map.forEach((key, value) -> object.put(String.valueOf(key), value));
                yield object;
            }
            default ->
                    throw AdminApiException.invalid("body field '" + name + "' must be an object");
        };
    }

    CompletionStage<HttpResponse> execute(LocalSession session) {
        return session.call(procedure, options, payload).thenApply(GenericCallRequest::response);
    }

    private static HttpResponse response(Payload result) {
        var body = new LinkedHashMap<String, Object>();
        body.put("args", result.args());
        body.put("kwargs", result.kwargs());
        return JsonResponse.of(200, body);
    }
}
