package io.patchbay.mcp;

import io.patchbay.wamp.DecodedPayload;
import io.patchbay.wamp.Payload;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Converts between WAMP payloads and the single object that MCP has for arguments and results. Its
 * members are the keyword arguments.
 *
 * @param argsKey the member that holds the positional arguments
 */
record Arguments(String argsKey) {
    /**
     * @throws McpError if the arguments do not have this form
     */
    Payload toPayload(@Nullable Object arguments) {
        if (arguments != null && !(arguments instanceof Map)) {
            throw McpJson.invalidParams("'arguments' must be an object");
        }
        Map<String, Object> kwargs = mapValues(McpJson.object(arguments), Arguments::widen);
        return switch (kwargs.remove(argsKey)) {
            case null -> Payload.of(List.of(), kwargs);
            case List<?> args -> Payload.of(new ArrayList<Object>(args), kwargs);
            default -> throw McpJson.invalidParams("'" + argsKey + "' must be an array");
        };
    }

    /** Payloads have no {@code Integer}. An infinity would pass a contract and become null. */
    private static Object widen(Object value) {
        return switch (value) {
            case Integer number -> Long.valueOf(number.longValue());
            case Double number when number.isInfinite() ->
                    throw McpJson.invalidParams("a number is too large");
            case Map<?, ?> members -> mapValues(members, Arguments::widen);
            case List<?> items -> mapItems(items, Arguments::widen);
            default -> value;
        };
    }

    /** Returns the object for a payload. */
    Map<String, Object> toObject(DecodedPayload payload) {
        var object = new LinkedHashMap<>(payload.kwargs());
        if (!payload.args().isEmpty()) {
            object.put(argsKey, payload.args());
        }
        return object;
    }

    @SuppressWarnings("NullAway") // JSON values may be null.
    private static Map<String, Object> mapValues(Map<?, ?> members, UnaryOperator<Object> mapper) {
        var copy = new LinkedHashMap<String, Object>();
        members.forEach(
                (key, value) ->
                        copy.put(key.toString(), value == null ? null : mapper.apply(value)));
        return copy;
    }

    @SuppressWarnings("NullAway") // JSON values may be null.
    private static List<Object> mapItems(List<?> items, UnaryOperator<Object> mapper) {
        var copy = new ArrayList<Object>(items.size());
        items.forEach(item -> copy.add(item == null ? null : mapper.apply(item)));
        return copy;
    }
}
