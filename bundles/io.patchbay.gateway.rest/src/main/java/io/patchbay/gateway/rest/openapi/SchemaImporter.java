package io.patchbay.gateway.rest.openapi;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Extracts a schema from an OpenAPI document and copies the component schemas that it references
 * into {@code $defs}.
 */
final class SchemaImporter {
    private static final String COMPONENTS = "#/components/schemas/";
    private static final String DEFINITIONS = "$defs";

    private final Map<?, ?> components;
    private final Map<String, Object> definitions = new TreeMap<>();

    /**
     * @param components {@code components.schemas}
     */
    SchemaImporter(Map<?, ?> components) {
        this.components = components;
    }

    /**
     * Returns a self-contained copy of the schema. References to missing components remain
     * unresolved.
     */
    Map<String, Object> importSchema(Map<?, ?> schema) {
        Map<String, Object> standalone = convertObject(schema);
        if (!definitions.isEmpty()) {
            if (standalone.get(DEFINITIONS) instanceof Map<?, ?> existing) {
                existing.forEach(
                        (name, definition) -> definitions.put(String.valueOf(name), definition));
            }
            standalone.put(DEFINITIONS, definitions);
        }
        return standalone;
    }

    private Map<String, Object> convertObject(Map<?, ?> schema) {
        var fields = new LinkedHashMap<String, Object>();
        schema.forEach(
                (name, value) -> fields.put(String.valueOf(name), convertValue(name, value)));
        return fields;
    }

    private @Nullable Object convertValue(Object name, @Nullable Object value) {
        return switch (value) {
            case String text when name.equals("$ref") && text.startsWith(COMPONENTS) ->
                    importReference(text.substring(COMPONENTS.length()));
            case Map<?, ?> map -> convertObject(map);
            case List<?> list -> list.stream().map(item -> convertValue("", item)).toList();
            case null, default -> value;
        };
    }

    private String importReference(String path) {
        String name = path.split("/", 2)[0];
        Object schema = components.get(name);
        if (schema != null && !definitions.containsKey(name)) {
            definitions.put(name, schema); // placeholder that stops recursion on cyclic references
            definitions.put(name, schema instanceof Map<?, ?> map ? convertObject(map) : schema);
        }
        return "#/" + DEFINITIONS + "/" + path;
    }
}
