package io.patchbay.support.spec;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.json.JsonValues;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Preserves the fields that a newer release has added to a stored JSON record. The arguments are
 * never modified.
 */
public final class UnknownFields {
    private UnknownFields() {}

    /**
     * Adds the fields that a parser has not read, at any depth, to its encoding of the same record.
     *
     * @param parsed the root of the stored record, after it has been parsed
     */
    public static Map<String, Object> restore(ConfigReader parsed, Map<String, Object> encoded) {
        return copy(parsed, encoded, true);
    }

    /**
     * Adds the fields that a parser has not read to the record that replaces the stored one, except
     * for those in an array or in an object that the replacement lacks.
     *
     * @param parsed the root of the stored record, after it has been parsed
     */
    public static Map<String, Object> carryOver(ConfigReader parsed, Map<?, ?> replacement) {
        return copy(parsed, replacement, false);
    }

    /**
     * Like {@link #carryOver(ConfigReader, Map)}, for a parser that does not record what it reads.
     *
     * @param hasUnknownField tests the replacement with one more field of the stored record
     */
    static Map<String, Object> carryOver(
            Map<?, ?> stored, Map<?, ?> replacement, Predicate<Object> hasUnknownField) {
        Map<String, Object> result = JsonValues.toMap(replacement);
        stored.forEach(
                (name, value) -> {
                    String key = String.valueOf(name);
                    Object present = replacement.get(key);
                    if (value instanceof Map<?, ?> from && present instanceof Map<?, ?> to) {
                        result.put(
                                key,
                                carryOver(
                                        from,
                                        to,
                                        object ->
                                                hasUnknownField.test(
                                                        with(replacement, key, object))));
                    } else if (present == null
                            && hasUnknownField.test(with(replacement, key, emptied(value)))) {
                        result.put(key, value);
                    }
                });
        return result;
    }

    /** A known section that was removed must not return because it contains an unknown field. */
    private static Object emptied(Object value) {
        return switch (value) {
            case Map<?, ?> object -> Map.of();
            case List<?> array -> List.of();
            case null, default -> value;
        };
    }

    private static Map<String, Object> with(Map<?, ?> object, String key, Object value) {
        Map<String, Object> copy = JsonValues.toMap(object);
        copy.put(key, value);
        return copy;
    }

    private static Map<String, Object> copy(
            ConfigReader parsed, Map<?, ?> target, boolean isSameRecord) {
        Map<String, Object> result = JsonValues.toMap(target);
        if (parsed.value() instanceof Map<?, ?> source) {
            parsed.unusedKeys().forEach(key -> copy(source, result, path(key), isSameRecord));
        }
        return result;
    }

    private static void copy(
            Map<?, ?> source, Map<String, Object> target, List<String> path, boolean isSameRecord) {
        String key = path.getFirst();
        Object stored = source.get(key);
        if (stored == null) {
            return;
        }
        if (path.size() == 1) {
            target.putIfAbsent(key, stored);
        } else if (stored instanceof Map<?, ?> from && target.get(key) instanceof Map<?, ?> to) {
            Map<String, Object> object = JsonValues.toMap(to);
            copy(from, object, path.subList(1, path.size()), isSameRecord);
            target.put(key, object);
        } else if (isSameRecord) {
            target.put(key, stored); // an array, or an object that the encoder omits or abbreviates
        }
    }

    /** Splits a JSON pointer. */
    private static List<String> path(String pointer) {
        return Stream.of(pointer.split("/", -1))
                .skip(1)
                .map(token -> token.replace("~1", "/").replace("~0", "~"))
                .toList();
    }
}
