package io.patchbay.bridge.convert;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.RecordHeader;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Converts the keys and headers of records to and from WAMP values without loss. */
@SuppressWarnings("NullAway") // document values may be null
public final class RecordFields {
    private static final String NAME = "name";
    private static final String VALUE = "value";

    private RecordFields() {}

    /**
     * Returns the bytes as a string if they are valid UTF-8, and unchanged otherwise. Bytes that
     * begin with zero also stay binary, because WAMP's JSON serialization reserves that prefix.
     */
    public static @Nullable Object toValue(byte @Nullable [] bytes) {
        if (bytes == null || (bytes.length > 0 && bytes[0] == 0)) {
            return bytes;
        }
        String text = new RecordHeader("", bytes).text();
        return text == null ? bytes : text;
    }

    /** Returns {@code null} and binary values unchanged, and other values as text in UTF-8. */
    public static byte @Nullable [] toBytes(@Nullable Object value) {
        return switch (value) {
            case null -> null;
            case byte[] bytes -> bytes;
            default -> PayloadEncoding.Text.stringify(value).getBytes(UTF_8);
        };
    }

    /** Returns the last value of each header name. */
    public static Map<String, Object> toMap(List<RecordHeader> headers) {
        if (headers.isEmpty()) {
            return Map.of();
        }
        var map = LinkedHashMap.<String, Object>newLinkedHashMap(headers.size());
        headers.forEach(header -> map.put(header.name(), toValue(header.value())));
        return map;
    }

    /** Returns all headers in order, each as an object with a name and a value. */
    public static List<Object> toList(List<RecordHeader> headers) {
        var list = new ArrayList<Object>(headers.size());
        for (RecordHeader header : headers) {
            var entry = LinkedHashMap.<String, Object>newLinkedHashMap(2);
            entry.put(NAME, header.name());
            entry.put(VALUE, toValue(header.value()));
            list.add(entry);
        }
        return list;
    }

    /**
     * Converts a result of {@link #toMap} or {@link #toList} to headers.
     *
     * @param value an object, an array, or {@code null} for no headers
     * @throws IllegalArgumentException if the value has another shape
     */
    public static List<RecordHeader> toHeaders(@Nullable Object value) {
        var headers = new ArrayList<RecordHeader>();
        if (value instanceof Map<?, ?> map) {
            map.forEach(
                    (name, item) -> headers.add(new RecordHeader(name.toString(), toBytes(item))));
        } else if (value instanceof List<?> list) {
            list.forEach(item -> headers.add(toHeader(item)));
        } else if (value != null) {
            throw new IllegalArgumentException("the headers are neither an object nor an array");
        }
        return headers;
    }

    private static RecordHeader toHeader(@Nullable Object item) {
        if (item instanceof Map<?, ?> entry && entry.get(NAME) instanceof String name) {
            return new RecordHeader(name, toBytes(entry.get(VALUE)));
        }
        throw new IllegalArgumentException("a header is not an object with a name and a value");
    }
}
