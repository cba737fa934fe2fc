package io.patchbay.wamp;

import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The {@code Options|dict} or {@code Details|dict} of a message: an immutable map with typed
 * accessors.
 *
 * <p>The accessors return the default for an absent key or a {@code null} value, and throw {@link
 * InvalidOptionException} for a value of the wrong type. Unknown attributes are preserved, as the
 * specification requires.
 */
public final class Dict implements HeapSized {
    public static final Dict EMPTY = new Dict(Map.of());

    /** Empty only in {@link #EMPTY}. Not wrapped, because every message looks up several keys. */
    private final Map<String, Object> entries;

    /** Computed lazily; zero until then. */
    private int heapSize;

    /** Computed lazily, because an in-process publisher can use the same options many times. */
    private @Nullable Dict custom;

    private Dict(Map<String, Object> entries) {
        this.entries = entries;
    }

    /** Wraps a map without copying it. The map must not be modified afterwards. */
    public static Dict of(Map<String, Object> entries) {
        return entries.isEmpty() ? EMPTY : new Dict(entries);
    }

    public static Dict of(String key, Object value) {
        return new Dict(Map.of(key, value));
    }

    /** Returns a shallow copy of a map, with its keys converted to strings. */
    public static Dict copyOf(Map<?, ?> map) {
        var copy = new LinkedHashMap<String, Object>();
        map.forEach((name, item) -> copy.put(String.valueOf(name), item));
        return of(copy);
    }

    /** Returns a copy with the entry added or replaced. */
    public Dict with(String key, Object value) {
        if (value.equals(entries.get(key))) {
            return this;
        }
        var copy = new LinkedHashMap<>(entries);
        copy.put(key, value);
        return of(copy);
    }

    /** Returns a dictionary without the given key. */
    public Dict without(String key) {
        if (!entries.containsKey(key)) {
            return this;
        }
        var copy = new LinkedHashMap<>(entries);
        copy.remove(key);
        return of(copy);
    }

    public boolean isEmpty() {
        return this == EMPTY;
    }

    /** Takes linear time on the first call. */
    @Override
    public long heapSize() {
        int size = heapSize;
        if (size == 0 && !isEmpty()) {
            size = (int) Math.min(DecodeBudget.sizeOf(entries), Integer.MAX_VALUE);
            heapSize = size;
        }
        return size;
    }

    /** Returns whether the key has a non-null value. */
    public boolean has(String key) {
        return get(key) != null;
    }

    /** Returns an unmodifiable view of the entries. */
    public Map<String, Object> asMap() {
        return isEmpty() ? entries : Collections.unmodifiableMap(entries);
    }

    /** Returns the raw value, or {@code null} if the key is absent. */
    public @Nullable Object get(String key) {
        return isEmpty() ? null : entries.get(key);
    }

    /**
     * Returns the attributes that the router forwards unchanged: custom attributes, which start
     * with {@code _} or {@code x_}, payload passthru attributes, which start with {@code ppt_}, and
     * those of an {@link OpaquePayload}.
     */
    public Dict custom() {
        Dict known = custom;
        if (known == null) {
            known = selectCustom();
            custom = known;
        }
        return known;
    }

    private Dict selectCustom() {
        var selected = new LinkedHashMap<String, Object>();
        entries.forEach(
                (key, value) -> {
                    if (key.startsWith("_")
                            || key.startsWith("x_")
                            || key.startsWith("ppt_")
                            || (OpaquePayload.isAttribute(key)
                                    && OpaquePayload.isAnnounced(this))) {
                        selected.put(key, value);
                    }
                });
        return of(selected);
    }

    public boolean bool(String key, boolean defaultValue) {
        Object value = get(key);
        return value == null ? defaultValue : cast(Boolean.class, key, value, "true or false");
    }

    /**
     * Returns an integer, or the default if the key is absent. Accepts the values that {@link
     * IntegerCoercion} converts.
     */
    public long integer(String key, long defaultValue) {
        Object value = get(key);
        Long number = IntegerCoercion.toLong(value);
        if (value != null && number == null) {
            throw new InvalidOptionException(key, value, "an integer");
        }
        return number == null ? defaultValue : number;
    }

    /** Returns a string, or {@code null} if the key is absent. */
    public @Nullable String string(String key) {
        Object value = get(key);
        return value == null ? null : cast(String.class, key, value, "a string");
    }

    public String string(String key, String defaultValue) {
        String value = string(key);
        return value == null ? defaultValue : value;
    }

    /** Returns a nested dictionary, or an empty one if the key is absent. */
    public Dict dict(String key) {
        Object value = get(key);
        return value == null ? EMPTY : copyOf(cast(Map.class, key, value, "a dictionary"));
    }

    /** Returns a list of strings, or an empty list if the key is absent. */
    public List<String> strings(String key) {
        Object value = get(key);
        if (value == null) {
            return List.of();
        }
        List<?> list = cast(List.class, key, value, "a list of strings");
        var strings = new ArrayList<String>(list.size());
        for (Object item : list) {
            if (!(item instanceof String text)) {
                throw new InvalidOptionException(key, list, "a list of strings");
            }
            strings.add(text);
        }
        return Collections.unmodifiableList(strings);
    }

    /** Returns a list of valid WAMP IDs, or an empty list if the key is absent. */
    public List<Long> ids(String key) {
        Object value = get(key);
        if (value == null) {
            return List.of();
        }
        List<?> list = cast(List.class, key, value, "a list of ids");
        var ids = new ArrayList<Long>(list.size());
        for (Object item : list) {
            Long id = IntegerCoercion.toLong(item);
            if (id == null || !Ids.isValid(id)) {
                throw new InvalidOptionException(key, list, "a list of ids");
            }
            ids.add(id);
        }
        return Collections.unmodifiableList(ids);
    }

    private static <T> T cast(Class<T> type, String key, @Nullable Object value, String expected) {
        if (!type.isInstance(value)) {
            throw new InvalidOptionException(key, value, expected);
        }
        return type.cast(value);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Dict that && entries.equals(that.entries);
    }

    @Override
    public int hashCode() {
        return entries.hashCode();
    }

    @Override
    public String toString() {
        return entries.toString();
    }
}
