package io.patchbay.json;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Lenient access to JSON values, which are represented as in {@link Json}. */
public final class JsonValues {
    private JsonValues() {}

    /** Returns the value if it is an object, or else an empty map. */
    public static Map<?, ?> asObject(@Nullable Object value) {
        return value instanceof Map<?, ?> map ? map : Map.of();
    }

    /** Returns the value if it is an array, or else an empty list. */
    public static List<?> asArray(@Nullable Object value) {
        return value instanceof List<?> list ? list : List.of();
    }

    /** Returns a mutable, ordered copy of an object, or an empty one for any other value. */
    public static Map<String, Object> toMap(@Nullable Object value) {
        var copy = new LinkedHashMap<String, Object>();
        asObject(value).forEach((name, member) -> copy.put(String.valueOf(name), member));
        return copy;
    }

    /** Returns a mutable, ordered object with the given alternating keys and values. */
    public static Map<String, Object> object(Object... keysAndValues) {
        var object = new LinkedHashMap<String, Object>();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            object.put((String) keysAndValues[i], keysAndValues[i + 1]);
        }
        return object;
    }

    /** Returns the member at a dot-separated path, or {@code null} if there is none. */
    public static @Nullable Object get(@Nullable Object value, String path) {
        Object current = value;
        for (String key : path.split("\\.")) {
            current = asObject(current).get(key);
        }
        return current;
    }
}
