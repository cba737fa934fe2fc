package io.patchbay.contracts;

import io.patchbay.api.contract.PayloadSchema;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Converts the schemas of contracts to draft 7, on which AsyncAPI and type generators are based.
 * The targets of all references become shared definitions. Keywords without an equivalent are
 * omitted. Not thread-safe.
 */
final class Draft7Converter {
    private static final Set<String> UNCHANGED =
            Set.of(
                    "const",
                    "contentEncoding",
                    "contentMediaType",
                    "default",
                    "deprecated",
                    "description",
                    "enum",
                    "examples",
                    "exclusiveMaximum",
                    "exclusiveMinimum",
                    "format",
                    "maxItems",
                    "maxLength",
                    "maxProperties",
                    "maximum",
                    "minItems",
                    "minLength",
                    "minProperties",
                    "minimum",
                    "multipleOf",
                    "pattern",
                    "readOnly",
                    "required",
                    "title",
                    "type",
                    "uniqueItems",
                    "writeOnly");

    /** Two references are the same definition if everything that they lead to is equal. */
    private record Identity(String reference, Map<String, Object> reachable) {}

    private final String location;
    private final UniqueNames uniqueNames = new UniqueNames();
    private final Map<Identity, String> names = new HashMap<>();
    private final Map<String, Object> definitions = new LinkedHashMap<>();

    /** A queue, because a chain of references can be longer than the stack allows. */
    private final Queue<Runnable> pendingDefinitions = new ArrayDeque<>();

    /**
     * @param location the start of a reference to a definition, such as {@code #/definitions/}
     */
    Draft7Converter(String location) {
        this.location = location;
    }

    /** Returns the definitions to which the converted schemas refer, by name. */
    Map<String, Object> definitions() {
        return definitions;
    }

    Object convertArgs(PayloadSchema payload) {
        return convertRoot(Schemas.args(payload), "array");
    }

    Object convertKwargs(PayloadSchema payload) {
        return convertRoot(Schemas.kwargs(payload), "object");
    }

    /** Adds the type that a contract may omit, because a generator cannot know it. */
    private Object convertRoot(Map<String, Object> schema, String type) {
        var converted = new LinkedHashMap<Object, Object>(Schemas.object(convert(schema, schema)));
        while (!pendingDefinitions.isEmpty()) {
            pendingDefinitions.remove().run();
        }
        if (Stream.of(Schemas.REF, "allOf", "anyOf", "oneOf").noneMatch(converted::containsKey)) {
            converted.put("type", type);
        }
        return converted;
    }

    private Object convert(@Nullable Object schema, Map<String, Object> root) {
        if (!(schema instanceof Map<?, ?> keywords)) {
            return !Boolean.FALSE.equals(schema);
        }
        var result = new LinkedHashMap<Object, Object>();
        var dependencies = new LinkedHashMap<Object, Object>();
        for (Map.Entry<?, ?> keyword : keywords.entrySet()) {
            String name = String.valueOf(keyword.getKey());
            Object value = keyword.getValue();
            switch (name) {
                case "prefixItems" -> result.put("items", convertAll(value, root));
                case "items" ->
                        result.put(
                                keywords.containsKey("prefixItems") ? "additionalItems" : name,
                                convert(value, root));
                case "allOf", "anyOf", "oneOf" -> result.put(name, convertAll(value, root));
                case "properties", "patternProperties" ->
                        result.put(name, convertEach(value, root));
                case "dependentSchemas" -> dependencies.putAll(convertEach(value, root));
                case "dependentRequired" -> dependencies.putAll(Schemas.object(value));
                case "additionalProperties",
                        "contains",
                        "else",
                        "if",
                        "not",
                        "propertyNames",
                        "then" ->
                        result.put(name, convert(value, root));
                default -> {
                    if (UNCHANGED.contains(name)) {
                        result.put(name, value);
                    }
                }
            }
        }
        if (!dependencies.isEmpty()) {
            result.put("dependencies", dependencies);
        }
        return keywords.get(Schemas.REF) instanceof String reference
                ? withReference(result, location + define(reference, root))
                : result;
    }

    /** Draft 7 ignores the siblings of a reference. */
    private static Object withReference(Map<Object, Object> siblings, String target) {
        Map<String, String> reference = Map.of(Schemas.REF, target);
        if (siblings.isEmpty()) {
            return reference;
        }
        var all = new ArrayList<Object>(Schemas.list(siblings.get("allOf")));
        all.add(reference);
        siblings.put("allOf", all);
        return siblings;
    }

    private List<Object> convertAll(@Nullable Object schemas, Map<String, Object> root) {
        return Schemas.list(schemas).stream().map(schema -> convert(schema, root)).toList();
    }

    private Map<Object, Object> convertEach(@Nullable Object schemas, Map<String, Object> root) {
        var converted = new LinkedHashMap<Object, Object>();
        Schemas.object(schemas)
                .forEach((name, schema) -> converted.put(name, convert(schema, root)));
        return converted;
    }

    private String define(String reference, Map<String, Object> root) {
        var identity =
                new Identity(reference, Schemas.reachable(Map.of(Schemas.REF, reference), root));
        return names.computeIfAbsent(
                identity,
                unused -> {
                    List<String> path = Schemas.path(reference);
                    String name = uniqueNames.next(path.isEmpty() ? "Payload" : path.getLast());
                    Object target = Schemas.resolve(reference, root);
                    pendingDefinitions.add(() -> definitions.put(name, convert(target, root)));
                    return name;
                });
    }
}
