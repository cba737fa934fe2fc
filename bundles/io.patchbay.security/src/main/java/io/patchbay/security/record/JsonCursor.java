package io.patchbay.security.record;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A position in a JSON document, with validating accessors. Errors include the document name, JSON
 * pointer, actual value and expected value.
 *
 * @param document the document name, such as its file path
 * @param value the value at this position, or {@code null} if it is null or missing
 */
public record JsonCursor(String document, String pointer, @Nullable Object value) {
    private static final int MAX_VALUE_LENGTH = 80;

    public static JsonCursor root(String document, @Nullable Object value) {
        return new JsonCursor(document, "", value);
    }

    public JsonCursor get(String key) throws InvalidRecordException {
        String escaped = key.replace("~", "~0").replace("/", "~1");
        return new JsonCursor(document, pointer + "/" + escaped, object().get(key));
    }

    /** Returns a renamed field, falling back to the name that older records and tokens use. */
    public JsonCursor getRenamed(String key, String legacyKey) throws InvalidRecordException {
        return get(!has(key) && has(legacyKey) ? legacyKey : key);
    }

    public boolean has(String key) throws InvalidRecordException {
        return object().get(key) != null;
    }

    /** Returns the fields whose names are not in the given set. */
    public List<JsonCursor> unknownFields(Set<String> known) throws InvalidRecordException {
        var unknown = new ArrayList<JsonCursor>();
        for (Object key : object().keySet()) {
            if (!known.contains(key)) {
                unknown.add(get(key.toString()));
            }
        }
        return unknown;
    }

    private Map<?, ?> object() throws InvalidRecordException {
        if (value instanceof Map<?, ?> object) {
            return object;
        }
        throw invalid("an object");
    }

    /** Returns the fields of an object, or an empty map if the value is missing. */
    public Map<String, Object> asMap() throws InvalidRecordException {
        var fields = new LinkedHashMap<String, Object>();
        if (value != null) {
            object().forEach((key, fieldValue) -> fields.put(key.toString(), fieldValue));
        }
        return fields;
    }

    public List<JsonCursor> items(String expected) throws InvalidRecordException {
        if (!(value instanceof List<?> array)) {
            throw invalid(expected);
        }
        var items = new ArrayList<JsonCursor>();
        for (int i = 0; i < array.size(); i++) {
            items.add(new JsonCursor(document, pointer + "/" + i, array.get(i)));
        }
        return items;
    }

    public List<JsonCursor> optionalItems(String expected) throws InvalidRecordException {
        return value == null ? List.of() : items(expected);
    }

    public String asString() throws InvalidRecordException {
        if (value instanceof String text) {
            return text;
        }
        throw invalid("a string");
    }

    public String asString(String defaultValue) throws InvalidRecordException {
        return value == null ? defaultValue : asString();
    }

    public boolean asBoolean(boolean defaultValue) throws InvalidRecordException {
        Boolean bool = optionalBoolean();
        return bool == null ? defaultValue : bool;
    }

    public @Nullable Boolean optionalBoolean() throws InvalidRecordException {
        return switch (value) {
            case null -> null;
            case Boolean bool -> bool;
            default -> throw invalid("true or false");
        };
    }

    /** Returns a non-negative {@code int}, or the default if the value is missing. */
    public int asInt(int defaultValue) throws InvalidRecordException {
        return switch (value) {
            case null -> defaultValue;
            case Integer number when number >= 0 -> number;
            case Long number when number >= 0 && number <= Integer.MAX_VALUE -> number.intValue();
            default -> throw invalid("an integer from 0 to " + Integer.MAX_VALUE);
        };
    }

    /** Returns a required non-negative {@code long}. */
    public long asLong() throws InvalidRecordException {
        return switch (value) {
            case Integer number when number >= 0 -> number;
            case Long number when number >= 0 -> number;
            case null, default -> throw invalid("a non-negative integer");
        };
    }

    /** Returns the strings of an array, or {@code null} if the value is missing. */
    public @Nullable List<String> optionalStrings() throws InvalidRecordException {
        return value == null ? null : stringList();
    }

    /** Returns the items of an array, treating a string as an array of one item. */
    public List<JsonCursor> oneOrMore() throws InvalidRecordException {
        return value instanceof String ? List.of(this) : items("a string or an array of strings");
    }

    private List<String> stringList() throws InvalidRecordException {
        var strings = new ArrayList<String>();
        for (JsonCursor item : items("an array of strings")) {
            strings.add(item.asString());
        }
        return strings;
    }

    public InvalidRecordException invalid(String expected) {
        return invalid(
                expected,
                value == null
                        ? InvalidRecordException.Reason.MISSING
                        : InvalidRecordException.Reason.INVALID);
    }

    public InvalidRecordException invalid(String expected, InvalidRecordException.Reason reason) {
        String actual =
                switch (value) {
                    case null -> "missing";
                    case String text -> "\"" + text + "\"";
                    default -> value.toString();
                };
        return error(
                actual.length() <= MAX_VALUE_LENGTH
                        ? actual
                        : actual.substring(0, MAX_VALUE_LENGTH) + "…",
                expected,
                reason);
    }

    /** Creates a validation error that omits the value. */
    public InvalidRecordException invalidSecret(String expected) {
        return value == null
                ? invalid(expected)
                : error("invalid", expected, InvalidRecordException.Reason.INVALID);
    }

    private InvalidRecordException error(
            String actual, String expected, InvalidRecordException.Reason reason) {
        return new InvalidRecordException(
                document
                        + ": "
                        + (pointer.isEmpty() ? "the document" : pointer)
                        + " is "
                        + actual
                        + ", expected "
                        + expected,
                reason,
                pointer.isEmpty() ? "" : pointer.substring(1));
    }
}
