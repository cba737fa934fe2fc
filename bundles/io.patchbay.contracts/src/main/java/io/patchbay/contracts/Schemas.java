package io.patchbay.contracts;

import io.patchbay.api.contract.PayloadSchema;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** The structure of JSON Schemas (draft 2020-12): their subschemas and references. */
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
            Set.of(DEFS, "definitions", "dependentSchemas", "patternProperties", "properties");

    private static final String DRAFT_2020_12 = "https://json-schema.org/draft/2020-12/schema";

    /** With these, the target of a reference would depend on where the schema is embedded. */
    private static final List<String> UNSUPPORTED = List.of("$id", "$dynamicRef", "$recursiveRef");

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
     * Returns a copy of a schema that has the shared definitions which it needs.
     *
     * @throws IllegalArgumentException if a reference does not point into the result
     */
    static Map<String, Object> selfContained(Map<String, Object> schema, Map<String, ?> shared) {
        var result = new LinkedHashMap<>(schema);
        // Generators add both. The entry's format decides the dialect.
        result.remove("$id");
        if (!DRAFT_2020_12.equals(result.get(DIALECT))) {
            result.remove(DIALECT);
        }
        var own = new LinkedHashMap<Object, Object>(object(schema.get(DEFS)));
        var all = new LinkedHashMap<Object, Object>(shared);
        all.putAll(own);
        var combined = new LinkedHashMap<>(result);
        combined.put(DEFS, all);
        for (String reference : reachable(result, combined).keySet()) {
            List<String> path = path(reference);
            if (path.size() > 1 && path.getFirst().equals(DEFS)) {
                own.put(path.get(1), all.get(path.get(1)));
                result.put(DEFS, own);
            }
        }
        return result;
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
            if (UNSUPPORTED.contains(keyword.getKey())) {
                throw new IllegalArgumentException("a schema without " + keyword.getKey());
            }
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
            node = node instanceof List<?> items ? item(items, name) : object(node).get(name);
        }
        if (node instanceof Map || node instanceof Boolean) {
            return node;
        }
        throw new IllegalArgumentException("a schema that defines '" + reference + "'");
    }

    private static @Nullable Object item(List<?> items, String index) {
        return index.matches("\\d{1,9}") && Integer.parseInt(index) < items.size()
                ? items.get(Integer.parseInt(index))
                : null;
    }

    /** Returns the names in a reference's JSON Pointer (RFC 6901). */
    static List<String> path(String reference) {
        if (!reference.equals("#") && !reference.startsWith("#/")) {
            throw new IllegalArgumentException(
                    "references of the form '#/$defs/Name', unlike '" + reference + "'");
        }
        return List.of(URI.create(reference).getFragment().split("/", -1)).stream()
                .skip(1)
                .map(name -> name.replace("~1", "/").replace("~0", "~"))
                .toList();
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
