package io.patchbay.gateway.rest.spec;

import io.patchbay.json.JsonPointer;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;

/** A JSON object in a specification, with its JSON Pointer. */
record SpecNode(Map<?, ?> fields, String pointer) {

    static SpecNode of(@Nullable Object value, String pointer) throws InvalidSpecException {
        if (value instanceof Map<?, ?> map) {
            return new SpecNode(map, pointer);
        }
        throw new InvalidSpecException(pointer, value, "an object");
    }

    boolean has(String name) {
        return fields.get(name) != null;
    }

    @Nullable Object get(String name) {
        return fields.get(name);
    }

    String pointerTo(String name) {
        return JsonPointer.member(pointer, name);
    }

    String getString(String name) throws InvalidSpecException {
        if (fields.get(name) instanceof String text && !text.isBlank()) {
            return text;
        }
        throw invalid(name, "a non-blank string");
    }

    String getString(String name, String defaultValue) throws InvalidSpecException {
        return has(name) ? getString(name) : defaultValue;
    }

    boolean getBoolean(String name, boolean defaultValue) throws InvalidSpecException {
        return switch (fields.get(name)) {
            case null -> defaultValue;
            case Boolean flag -> flag;
            default -> throw invalid(name, "true or false");
        };
    }

    /** Reads an optional integer field. */
    long getLong(String name, long min, long defaultValue) throws InvalidSpecException {
        Object value = fields.get(name) == null ? Long.valueOf(defaultValue) : fields.get(name);
        if (value instanceof Long number && number >= min) {
            return number;
        }
        throw invalid(name, "an integer of at least " + min);
    }

    /** Returns a nested object, or an empty node if the field is absent. */
    SpecNode child(String name) throws InvalidSpecException {
        return has(name)
                ? of(fields.get(name), pointerTo(name))
                : new SpecNode(Map.of(), pointerTo(name));
    }

    /** Returns a copy of {@code base} overlaid with the fields of this node. */
    Map<String, Object> mergeOver(Map<String, Object> base) {
        var merged = new LinkedHashMap<>(base);
        fields.forEach((name, value) -> merged.put(String.valueOf(name), value));
        return merged;
    }

    InvalidSpecException invalid(String name, String expected) {
        return new InvalidSpecException(pointerTo(name), fields.get(name), expected);
    }
}
