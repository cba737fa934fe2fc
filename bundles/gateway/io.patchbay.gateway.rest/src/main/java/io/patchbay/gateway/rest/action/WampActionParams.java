package io.patchbay.gateway.rest.action;

import io.patchbay.api.gateway.ActionResult;
import io.patchbay.api.session.WampException;
import io.patchbay.wamp.DecodedPayload;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;

/** The parameters of a WAMP action, evaluated for one request. */
record WampActionParams(Map<String, Object> values) {
    private static final long DEFAULT_TIMEOUT_MS = 60_000;

    static Map<String, String> validate(
            Map<String, ?> constants, Set<String> dynamicFields, String uriField) {
        var errors = new LinkedHashMap<String, String>();
        if (!dynamicFields.contains(uriField) && !isUri(constants.get(uriField))) {
            errors.put(uriField, "a URI");
        }
        if (!dynamicFields.contains("args") && !(constants.get("args") instanceof List<?>)) {
            errors.put("args", "a list");
        }
        for (String name : List.of("kwargs", "options")) {
            if (!dynamicFields.contains(name) && !(constants.get(name) instanceof Map<?, ?>)) {
                errors.put(name, "an object");
            }
        }
        return errors;
    }

    private static boolean isUri(@Nullable Object value) {
        return value instanceof String text && Uri.of(text).isValid(UriRule.LOOSE);
    }

    /** Returns a parameter as a URI. Validation is left to the router. */
    Uri uri(String name) {
        return Uri.of(String.valueOf(values.get(name)));
    }

    long millis(String name) {
        return values.get(name) instanceof Number number ? number.longValue() : DEFAULT_TIMEOUT_MS;
    }

    Dict options(Dict trace) {
        var options = new HashMap<>(trace.asMap());
        if (values.get("options") instanceof Map<?, ?> configured) {
            configured.forEach((name, value) -> options.put(String.valueOf(name), value));
        }
        return Dict.of(options);
    }

    /**
     * Builds the payload. Rejects {@code args} or {@code kwargs} of the wrong type instead of
     * coercing them.
     */
    Payload payload() {
        return Payload.of(
                argument("args", List.class, List.of(), "a list"),
                argument("kwargs", Map.class, Map.of(), "an object"));
    }

    @SuppressWarnings("unchecked") // JSON arrays hold objects, and JSON object keys are strings
    private <T> T argument(String name, Class<?> type, T empty, String expected) {
        Object value = values.get(name);
        if (value == null || "".equals(value)) {
            return empty;
        }
        if (!type.isInstance(value)) {
            throw new WampException(
                    WampError.INVALID_ARGUMENT, Payload.of(name + " must be " + expected));
        }
        return (T) value;
    }

    static ActionResult toErrorResult(Throwable failure, DecodeBudget budget) {
        Throwable cause = WampException.unwrap(failure);
        if (!(cause instanceof WampException wampError)) {
            throw new CompletionException(cause);
        }
        Map<String, Object> error = toVariables(Dict.EMPTY, wampError.payload(), budget);
        error.put("error_uri", wampError.error().toString());
        return new ActionResult.Failed(error);
    }

    /** Returns a result or error in the form that templates read. The map is mutable. */
    static Map<String, Object> toVariables(Dict details, Payload payload, DecodeBudget budget) {
        var view = new HashMap<String, Object>();
        budget.charge(details.heapSize() + (payload.format() == null ? payload.heapSize() : 0));
        DecodedPayload values = payload.decode(budget);
        view.put("args", values.args());
        view.put("arguments", values.args());
        view.put("kwargs", values.kwargs());
        view.put("arguments_kw", values.kwargs());
        view.put("details", details.asMap());
        return view;
    }
}
