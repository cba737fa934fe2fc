package io.patchbay.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.json.JsonValues;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Parses, navigates and formats JSON values, which are represented as in {@link Json}. */
public final class Values {
    private Values() {}

    /**
     * Parses a command-line argument as JSON, or returns it as a string if it is not valid JSON.
     */
    public static @Nullable Object parse(String text) {
        try {
            return Json.read(text.getBytes(UTF_8));
        } catch (InvalidJsonException e) {
            // Mistyped JSON must not be sent as a string. Two braces start an expression.
            if (text.startsWith("[") || (text.startsWith("{") && !text.startsWith("{{"))) {
                throw new CommandException(
                        ExitCode.USAGE,
                        "invalid argument: " + e.getMessage(),
                        "To pass a string that starts with a bracket, enclose it in double quotes: '\"[text]\"'");
            }
            return text;
        }
    }

    /** Parses a document that must be a JSON object. */
    public static Map<String, @Nullable Object> parseObject(String source, byte[] json) {
        try {
            if (Json.read(json) instanceof Map<?, ?> object) {
                return JsonValues.toMap(object);
            }
        } catch (InvalidJsonException e) {
            throw CommandException.usage(source + ": " + e.getMessage());
        }
        throw CommandException.usage(source + ": expected a JSON object");
    }

    /** Parses arguments of the form {@code KEY=VALUE}, with values as in {@link #parse}. */
    public static Map<String, @Nullable Object> parsePairs(List<String> pairs) {
        var values = new LinkedHashMap<String, @Nullable Object>();
        splitPairs(pairs).forEach((key, text) -> values.put(key, parse(text)));
        return values;
    }

    /** Splits arguments of the form {@code KEY=VALUE}. */
    public static Map<String, String> splitPairs(List<String> pairs) {
        var values = new LinkedHashMap<String, String>();
        for (String pair : pairs) {
            int separator = pair.indexOf('=');
            if (separator < 1) {
                throw CommandException.usage("expected KEY=VALUE, but found '" + pair + "'");
            }
            values.put(pair.substring(0, separator), pair.substring(separator + 1));
        }
        return values;
    }

    /** Sets the member at a dot-separated path, and creates the objects that lead to it. */
    public static void put(
            Map<String, @Nullable Object> target, String path, @Nullable Object value) {
        String[] keys = path.split("\\.", 2);
        if (keys.length == 1) {
            target.put(path, value);
        } else {
            Map<String, @Nullable Object> child = JsonValues.toMap(target.get(keys[0]));
            put(child, keys[1], value);
            target.put(keys[0], child);
        }
    }

    /** Formats a value for a table cell: a string without quotes, and an array with commas. */
    public static String text(@Nullable Object value) {
        return switch (value) {
            case null -> "";
            case Map<?, ?> object -> json(object);
            case Collection<?> items ->
                    items.stream().map(Values::text).collect(Collectors.joining(","));
            default -> value.toString();
        };
    }

    /** Formats the member at a dot-separated path like {@link #text(Object)}. */
    public static String text(@Nullable Object value, String path) {
        return text(JsonValues.get(value, path));
    }

    /** Formats a value as JSON on one line. */
    public static String json(@Nullable Object value) {
        return new String(Json.write(value), UTF_8);
    }
}
