package io.patchbay.bridge.support;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/** Conversions of untyped JSON values. */
public final class JsonValues {
    private JsonValues() {}

    /** Returns a mutable copy of an object, or an empty map for any other value. */
    public static Map<String, Object> toMap(@Nullable Object value) {
        return toMap(value, item -> item);
    }

    /** Like {@link #toMap(Object)}, but converts each field value. */
    public static <T> Map<String, T> toMap(@Nullable Object value, Function<Object, T> converter) {
        var object = new LinkedHashMap<String, T>();
        if (value instanceof Map<?, ?> map) {
            map.forEach((name, item) -> object.put(String.valueOf(name), converter.apply(item)));
        }
        return object;
    }
}
