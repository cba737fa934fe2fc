package io.patchbay.contracts;

import io.patchbay.api.contract.PayloadSchema;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The structure of normalized JSON Schemas: their subschemas and references. */
final class Schemas {
    static final String REF = "$ref";
    static final String DEFS = "$defs";
    static final String DIALECT = "$schema";

    /** Keywords whose value is a subschema. */
    private static final Set<String> SINGLE =
            Set.of(
                    "additionalProperties",
                    "contains",
                    "else",
                    "if",
                    "items",
                    "not",
                    "propertyNames",
                    "then",
                    "unevaluatedItems",
                    "unevaluatedProperties");

    /** Keywords whose value is a list of subschemas. */
    private static final Set<String> LISTS = Set.of("allOf", "anyOf", "oneOf", "prefixItems");

    /** Keywords whose value is an object of subschemas. */
    private static final Set<String> MAPS =
            Set.of(DEFS, "dependentSchemas", "patternProperties", "properties");

    private static final Map<String, Object> ANY_ARGS = Map.of("type", "array");
    private static final Map<String, Object> ANY_KWARGS = Map.of("type", "object");
    private static final Map<String, Object> NO_ARGS = Map.of("type", "array", "maxItems", 0L);
    private static final Map<String, Object> NO_KWARGS =
            Map.of("type", "object", "additionalProperties", false);

    private Schemas() {}

    /** Returns the schema that applies to the positional arguments, even if none was given. */
    static Map<String, Object> args(PayloadSchema payload) {
        Map<String, Object> implied = payload.isDescribed() ? NO_ARGS : ANY_ARGS;
        return payload.args() == null ? implied : payload.args();
    }

    /** Returns the schema that applies to the keyword arguments, even if none was given. */
    static Map<String, Object> kwargs(PayloadSchema payload) {
        Map<String, Object> implied = payload.isDescribed() ? NO_KWARGS : ANY_KWARGS;
        return payload.kwargs() == null ? implied : payload.kwargs();
    }

    /**
     * Returns the targets of the references that can be reached from a subschema, by reference.
     *
     * @throws IllegalArgumentException if one is not in the root
     */
    static Map<String, Object> reachable(Object start, Map<String, Object> root) {
        var targets = new LinkedHashMap<String, Object>();
        var pending = new ArrayDeque<>(List.of(start));
        while (!pending.isEmpty()) {
            forEachReference(
                    pending.remove(),
                    reference -> {
                        Object target = resolve(reference, root);
                        if (targets.putIfAbsent(reference, target) == null) {
                            pending.add(target);
                        }
                    });
        }
        return targets;
    }

    private static void forEachReference(@Nullable Object schema, Consumer<String> action) {
        Map<?, ?> keywords = object(schema);
        for (Map.Entry<?, ?> keyword : keywords.entrySet()) {
            subschemas(keyword).forEach(subschema -> forEachReference(subschema, action));
        }
        if (keywords.get(REF) instanceof String reference) {
            action.accept(reference);
        }
    }

    private static Collection<?> subschemas(Map.Entry<?, ?> keyword) {
        if (MAPS.contains(keyword.getKey())) {
            return object(keyword.getValue()).values();
        }
        if (LISTS.contains(keyword.getKey())) {
            return list(keyword.getValue());
        }
        return SINGLE.contains(keyword.getKey()) ? List.of(object(keyword.getValue())) : List.of();
    }

    /**
     * @throws IllegalArgumentException if the reference does not point to a schema in the root
     */
    static Object resolve(String reference, Map<String, Object> root) {
        Object node = root;
        for (String name : path(reference)) {
            node = object(node).get(name);
        }
        if (node instanceof Map || node instanceof Boolean) {
            return node;
        }
        throw new IllegalArgumentException("a schema that defines '" + reference + "'");
    }

    /** Returns the names in a reference's JSON Pointer. */
    static List<String> path(String reference) {
        return Stream.of(reference.split("/", -1)).skip(1).toList();
    }

    /** Returns a value as an object, which is empty for another type. */
    static Map<?, ?> object(@Nullable Object value) {
        return value instanceof Map<?, ?> map ? map : Map.of();
    }

    /** Returns a value as a list, which is empty for another type. */
    static List<?> list(@Nullable Object value) {
        return value instanceof List<?> items ? items : List.of();
    }
}
