package io.patchbay.gateway.rest.openapi;

import static io.patchbay.json.JsonValues.asArray;
import static io.patchbay.json.JsonValues.asObject;

import io.patchbay.gateway.rest.spec.NamedSchemas;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Converts OpenAPI 3.0 and 3.1 schemas to JSON Schema 2020-12 and collects the schemas that they
 * reference. Not thread-safe.
 */
final class SchemaImporter {
    private static final String COMPONENTS = "#/components/schemas/";
    private static final Set<String> SCHEMA_MAPS =
            Set.of(
                    "properties",
                    "patternProperties",
                    "dependencies",
                    "dependentSchemas",
                    "$defs",
                    "definitions");
    private static final Set<String> SUBSCHEMAS =
            Set.of(
                    "items",
                    "prefixItems",
                    "additionalItems",
                    "additionalProperties",
                    "allOf",
                    "anyOf",
                    "oneOf",
                    "not",
                    "if",
                    "then",
                    "else",
                    "contains",
                    "contentSchema",
                    "propertyNames",
                    "unevaluatedItems",
                    "unevaluatedProperties");
    private static final Set<String> ANNOTATIONS =
            Set.of("description", "title", "example", "examples", "externalDocs", "xml");

    /** Keywords that are converted, or that would break the rewritten references. */
    private static final Set<String> REMOVED =
            Set.of("nullable", "discriminator", "$id", "$schema");

    private final OpenApiDocument document;
    private final boolean isRequest;
    private final Map<String, String> names = new HashMap<>();
    private final Map<String, @Nullable Object> definitions = new TreeMap<>();
    private final Map<Object, String> inlineNames = new HashMap<>();
    private final Deque<String> pending = new ArrayDeque<>();
    private int referenceCount;

    /**
     * @param isRequest whether the schemas validate requests. Otherwise they describe responses,
     *     keep their annotations and refer to {@code components.schemas}
     */
    SchemaImporter(OpenApiDocument document, boolean isRequest) {
        this.document = document;
        this.isRequest = isRequest;
    }

    /** Adds schemas that are already converted. */
    void addAll(Map<?, ?> converted) {
        converted.forEach((name, schema) -> definitions.put(String.valueOf(name), schema));
    }

    /** Converts a schema, adds it to the definitions and returns a reference to it. */
    Map<String, @Nullable Object> define(Map<?, ?> schema, String preferredName) {
        return reference(convert(schema), preferredName);
    }

    /** Converts a schema, and adds it to the definitions only if it has references. */
    Map<String, @Nullable Object> defineIfReferencing(Map<?, ?> schema, String preferredName) {
        int before = referenceCount;
        Map<String, @Nullable Object> converted = convert(schema);
        return referenceCount == before ? converted : reference(converted, preferredName);
    }

    private Map<String, @Nullable Object> reference(
            Map<String, @Nullable Object> converted, String preferredName) {
        if (converted.keySet().equals(Set.of("$ref"))) {
            return converted;
        }
        String name = inlineNames.computeIfAbsent(converted, schema -> add(preferredName, schema));
        return new LinkedHashMap<>(Map.of("$ref", NamedSchemas.PREFIX + name));
    }

    /** Returns the schemas that the converted ones reference, by name. */
    Map<String, @Nullable Object> definitions() {
        while (!pending.isEmpty()) {
            String reference = pending.remove();
            definitions.put(name(reference), subschema(document.target(reference)));
        }
        return definitions;
    }

    Map<String, @Nullable Object> convert(Map<?, ?> schema) {
        var result = new LinkedHashMap<String, @Nullable Object>();
        schema.forEach(
                (key, value) -> {
                    String keyword = String.valueOf(key);
                    if (!keyword.startsWith("x-")
                            && !REMOVED.contains(keyword)
                            && !(isRequest && ANNOTATIONS.contains(keyword))) {
                        result.put(keyword, convertKeyword(keyword, value));
                    }
                });
        convertExclusiveBound(result, "exclusiveMinimum", "minimum");
        convertExclusiveBound(result, "exclusiveMaximum", "maximum");
        if (isRequest && schema.get("required") instanceof List<?> required) {
            result.put(
                    "required",
                    required.stream().filter(name -> !isReadOnly(schema, name, 0)).toList());
        }
        if (Boolean.TRUE.equals(schema.get("nullable"))) {
            if (result.get("type") instanceof String type
                    && !result.containsKey("enum")
                    && !result.containsKey("allOf")) {
                result.put("type", List.of(type, "null"));
            } else {
                return new LinkedHashMap<>(
                        Map.of("anyOf", List.of(result, Map.of("type", "null"))));
            }
        }
        return result;
    }

    private boolean isReadOnly(Map<?, ?> schema, @Nullable Object name, int depth) {
        Object property = asObject(schema.get("properties")).get(String.valueOf(name));
        return Boolean.TRUE.equals(asObject(property).get("readOnly"))
                || Boolean.TRUE.equals(document.resolve(property).get("readOnly"))
                || (depth < 3
                        && asArray(schema.get("allOf")).stream()
                                .anyMatch(
                                        part ->
                                                isReadOnly(
                                                        document.resolve(part), name, depth + 1)));
    }

    /** Converts the boolean form of OpenAPI 3.0. */
    private static void convertExclusiveBound(
            Map<String, @Nullable Object> schema, String flag, String bound) {
        if (schema.get(flag) instanceof Boolean isExclusive) {
            schema.remove(flag);
            if (isExclusive && schema.containsKey(bound)) {
                schema.put(flag, schema.remove(bound));
            }
        }
    }

    private @Nullable Object convertKeyword(String keyword, @Nullable Object value) {
        if (keyword.equals("$ref") && value instanceof String reference) {
            referenceCount++;
            return (isRequest ? NamedSchemas.PREFIX : COMPONENTS) + name(reference);
        }
        if (SCHEMA_MAPS.contains(keyword)) {
            var schemas = new LinkedHashMap<Object, @Nullable Object>();
            asObject(value).forEach((name, schema) -> schemas.put(name, subschema(schema)));
            return schemas;
        }
        return SUBSCHEMAS.contains(keyword) ? subschema(value) : value;
    }

    private @Nullable Object subschema(@Nullable Object value) {
        return switch (value) {
            case Map<?, ?> schema -> convert(schema);
            case List<?> schemas -> schemas.stream().map(this::subschema).toList();
            case null, default -> value;
        };
    }

    /** Returns the name of a referenced schema, which is converted later. */
    private String name(String reference) {
        String name = names.get(reference);
        if (name == null) {
            name = add(reference.replace(COMPONENTS, ""), true);
            names.put(reference, name);
            pending.add(reference);
        }
        return name;
    }

    /** Adds a definition under a unique name and returns that name. */
    private String add(String preferredName, Object schema) {
        String base = preferredName.replaceAll("[^A-Za-z0-9._-]", "_");
        String name = base;
        for (int i = 2; definitions.containsKey(name); i++) {
            name = base + "_" + i;
        }
        definitions.put(name, schema);
        return name;
    }
}
