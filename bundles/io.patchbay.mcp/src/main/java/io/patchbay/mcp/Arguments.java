package io.patchbay.mcp;

import io.patchbay.api.contract.PayloadSchema;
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
    private static final String REF = "$ref";
    private static final String DEFINITIONS = "#/$defs/";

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

    /** Returns the JSON Schema of the object. */
    Map<String, Object> toSchema(PayloadSchema payload) {
        Map<String, Object> kwargs = payload.kwargs();
        Map<String, Object> args = payload.isDescribed() ? payload.args() : Map.of("type", "array");
        Map<String, Object> schema = kwargs == null ? new LinkedHashMap<>() : inlineRoot(kwargs);
        schema.put("type", "object");
        if (kwargs == null && payload.isDescribed()) {
            schema.put("additionalProperties", false);
        }
        // Clients expect an object for each property, not the schemas true and false.
        Map<String, Object> properties =
                mapValues(McpJson.object(schema.get("properties")), Arguments::expandBoolean);
        schema.put("properties", properties);
        if (args != null) {
            Map<String, Object> nested = mapValues(args, this::rebase);
            rebaseOwnReference(nested);
            nested.remove("$schema");
            nested.putIfAbsent("type", "array");
            properties.put(argsKey, nested);
            if (args.get("minItems") instanceof Number count && count.intValue() > 0) {
                var required = new ArrayList<Object>();
                if (schema.get("required") instanceof List<?> names) {
                    required.addAll(names);
                }
                required.add(argsKey);
                schema.put("required", required);
            }
        }
        return schema;
    }

    /**
     * Returns the JSON Schema of a result. The official TypeScript client validates results by
     * draft 7, in which {@code items} also applies to the {@code prefixItems}. It ignores {@code
     * unevaluatedItems}, which means the same in this place.
     */
    Map<String, Object> toResultSchema(PayloadSchema payload) {
        return mapValues(toSchema(payload), Arguments::renameTupleRest);
    }

    private static Object renameTupleRest(Object value) {
        return switch (value) {
            case Map<?, ?> members -> {
                Map<String, Object> copy = mapValues(members, Arguments::renameTupleRest);
                if (copy.get("prefixItems") instanceof List && copy.containsKey("items")) {
                    copy.put("unevaluatedItems", copy.remove("items"));
                }
                yield copy;
            }
            case List<?> items -> mapItems(items, Arguments::renameTupleRest);
            default -> value;
        };
    }

    private static Object expandBoolean(Object schema) {
        if (schema instanceof Boolean allowsAll) {
            return allowsAll ? Map.of() : Map.of("not", Map.of());
        }
        return schema;
    }

    /** Replaces a reference at the root, because clients look for the properties there. */
    private static Map<String, Object> inlineRoot(Map<String, Object> kwargs) {
        var schema = new LinkedHashMap<>(kwargs);
        if (schema.get(REF) instanceof String target && target.startsWith(DEFINITIONS)) {
            Object definition =
                    McpJson.object(schema.get("$defs")).get(target.substring(DEFINITIONS.length()));
            if (definition instanceof Map<?, ?> members && !schema.containsKey("properties")) {
                schema.remove(REF);
                members.forEach((key, value) -> schema.putIfAbsent(key.toString(), value));
            }
        }
        return schema;
    }

    /** Makes the references in the schema of the positional arguments relative to the new root. */
    private Object rebase(Object value) {
        return switch (value) {
            case Map<?, ?> members -> {
                Map<String, Object> copy = mapValues(members, this::rebase);
                rebaseOwnReference(copy);
                yield copy;
            }
            case List<?> items -> mapItems(items, this::rebase);
            default -> value;
        };
    }

    private void rebaseOwnReference(Map<String, Object> schema) {
        if (schema.get(REF) instanceof String target && target.startsWith("#")) {
            schema.put(REF, "#/properties/" + argsKey + target.substring(1));
        }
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
