package io.patchbay.management.wamp;

import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Encodes a dictionary of WAMP values as parts: its binary values, which are not copied because one
 * may be a jar, and then a JSON document. There, NUL and an index refer to a part, and a string
 * that starts with NUL gets a second one.
 */
final class CallCodec {

    private static final String ESCAPE = "\0";

    private CallCodec() {}

    static List<byte[]> encode(Map<String, Object> message, DecodeBudget budget) {
        var parts = new ArrayList<byte[]>();
        Object document =
                mapScalars(
                        message,
                        value ->
                                switch (value) {
                                    case byte[] binary -> {
                                        parts.add(binary);
                                        yield ESCAPE + (parts.size() - 1);
                                    }
                                    case String text when text.startsWith(ESCAPE) -> ESCAPE + text;
                                    default -> value;
                                });
        parts.add(Json.write(document, budget));
        return parts;
    }

    /**
     * @throws IllegalArgumentException if the parts are not a message
     */
    static Dict decode(List<byte[]> parts, DecodeBudget budget) {
        try {
            Object document = Json.readUntrusted(parts.getLast(), budget);
            if (mapScalars(document, value -> restore(value, parts)) instanceof Map<?, ?> map) {
                return Dict.copyOf(map);
            }
            throw new IllegalArgumentException("the message is not an object");
        } catch (InvalidJsonException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private static Object restore(Object value, List<byte[]> parts) {
        return switch (value) {
            case Integer number -> Long.valueOf(number.longValue());
            case String text when text.startsWith(ESCAPE + ESCAPE) -> text.substring(1);
            case String text when text.startsWith(ESCAPE) ->
                    parts.get(Integer.parseInt(text.substring(1)));
            default -> value;
        };
    }

    private static @Nullable Object mapScalars(
            @Nullable Object value, UnaryOperator<Object> mapper) {
        return switch (value) {
            case null -> null;
            case Dict dict -> mapScalars(dict.asMap(), mapper);
            case Map<?, ?> map -> {
                var copy = new LinkedHashMap<String, @Nullable Object>();
                map.forEach((key, item) -> copy.put(String.valueOf(key), mapScalars(item, mapper)));
                yield copy;
            }
            case Collection<?> list -> {
                var copy = new ArrayList<@Nullable Object>(list.size());
                list.forEach(item -> copy.add(mapScalars(item, mapper)));
                yield copy;
            }
            default -> mapper.apply(value);
        };
    }
}
