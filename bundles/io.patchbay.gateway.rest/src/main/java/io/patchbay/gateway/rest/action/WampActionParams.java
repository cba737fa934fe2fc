package io.patchbay.gateway.rest.action;

import io.patchbay.api.gateway.ActionResult;
import io.patchbay.api.session.WampException;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;
import io.patchbay.wamp.WampError;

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
        Object args = values.get("args");
        Object kwargs = values.get("kwargs");
        if (!isEmpty(args) && !(args instanceof List<?>)) {
            throw invalidArgument("args", "a list");
        }
        if (!isEmpty(kwargs) && !(kwargs instanceof Map<?, ?>)) {
            throw invalidArgument("kwargs", "an object");
        }
        @SuppressWarnings("unchecked") // JSON array elements
        var list = args instanceof List<?> value ? (List<Object>) value : List.<Object>of();
        @SuppressWarnings("unchecked") // JSON object keys are strings
        var map =
                kwargs instanceof Map<?, ?> value
                        ? (Map<String, Object>) value
                        : Map.<String, Object>of();
        return Payload.of(list, map);
    }

    private static boolean isEmpty(@Nullable Object value) {
        return value == null || "".equals(value);
    }

    private static WampException invalidArgument(String name, String expected) {
        return new WampException(
                WampError.INVALID_ARGUMENT, Payload.of(name + " must be " + expected));
    }

    static ActionResult toErrorResult(Throwable failure) {
        Throwable cause = WampException.unwrap(failure);
        if (!(cause instanceof WampException wampError)) {
            throw new CompletionException(cause);
        }
        Payload values = wampError.payload().decoded();
        return new ActionResult.Failed(
                Map.of(
                        "error_uri", wampError.error().toString(),
                        "args", values.args(),
                        "arguments", values.args(),
                        "kwargs", values.kwargs(),
                        "arguments_kw", values.kwargs(),
                        "details", Map.of()));
    }
}
