package io.patchbay.api.config;

import io.patchbay.api.internal.Units;
import io.patchbay.wamp.ValueFormatter;
import io.patchbay.wamp.format.LetterCase;

import org.jspecify.annotations.Nullable;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * A validating reader for one position in a JSON document, or for the properties of a {@code .cfg}
 * file. Not thread-safe.
 *
 * <p>The {@code as} methods read the value at this position and require its exact JSON type. The
 * {@code get} methods read a key of the object at this position. They convert between strings,
 * numbers and booleans, because properties, templates and environment variables yield only strings.
 * A {@code null} value is treated as absent.
 *
 * <p>If a value is invalid, or is absent and has no default, the reader throws a {@link
 * ConfigException} with the source, the path (an RFC 6901 JSON pointer or a property name), the
 * value and what was expected. Call {@link #rejectUnknownKeys()} after reading a document.
 */
public final class ConfigReader {
    private static final int MAX_VALUE_LENGTH = 80;
    private static final String DURATION_UNITS = " (an integer with ms, s, m, h or d)";
    private static final String DURATION = "a duration such as 500ms or 10s" + DURATION_UNITS;

    private final String source;
    private final String path;
    private final @Nullable Object value;
    private final boolean isProperties;

    /** The readers of the requested keys, present or not, or of the items of an array. */
    private final Map<String, ConfigReader> children = new LinkedHashMap<>();

    /** Whether the value was read as an object with a fixed set of keys. */
    private boolean isSection;

    /** Whether the value was read as an object with arbitrary keys. */
    private boolean allowsAnyKey;

    ConfigReader(String source, String path, @Nullable Object value, boolean isProperties) {
        this.source = source;
        this.path = path;
        this.value = value;
        this.isProperties = isProperties;
    }

    /** Returns a reader for an object without a named source. */
    public static ConfigReader of(Map<String, ?> values) {
        return of("", values);
    }

    /**
     * Returns a reader for a tree of maps, lists and scalars.
     *
     * @param source the name of the document in error messages, such as its file name
     */
    public static ConfigReader of(String source, @Nullable Object document) {
        return new ConfigReader(source, "", document, false);
    }

    /**
     * Returns a reader for a value that belongs at a JSON pointer, such as an evaluated template.
     */
    public static ConfigReader at(String source, String pointer, @Nullable Object value) {
        return new ConfigReader(source, pointer, value, false);
    }

    /** Returns the name of the document, which may be empty. */
    public String source() {
        return source;
    }

    /** Returns the JSON pointer or property name of this position. */
    public String path() {
        return path;
    }

    /** Returns the raw value at this position, or {@code null} if it is absent. */
    public @Nullable Object value() {
        return value;
    }

    /** Returns the raw value of a key, or {@code null} if it is absent. */
    public @Nullable Object value(String key) {
        return get(key).value;
    }

    /** Returns whether the key has a value, and marks the key as known. */
    public boolean has(String key) {
        return value(key) != null;
    }

    /** Returns a reader for the value of a key, which may be absent, and marks the key as known. */
    public ConfigReader get(String key) {
        Object field = object().get(key);
        isSection = true;
        return children.computeIfAbsent(key, unused -> child(key, field));
    }

    /** Like {@link #get(String)}, for a key with a second name. Setting both is an error. */
    public ConfigReader get(String key, String alias) {
        ConfigReader field = get(key);
        if (has(alias) && field.value != null) {
            throw invalid(alias, "no value (conflicts with " + field.path + ")");
        }
        return has(alias) ? get(alias) : field;
    }

    /** Returns a reader for a nested object, which has no keys if it is absent. */
    public ConfigReader getSection(String key) {
        ConfigReader section = get(key);
        section.isSection = true;
        section.object();
        return section;
    }

    /** Returns readers for the items of a required array, described by a noun phrase. */
    public List<ConfigReader> items(String expected) {
        if (!(value instanceof List<?> array)) {
            throw invalid(expected);
        }
        var items = new ArrayList<ConfigReader>();
        for (Object item : array) {
            items.add(
                    children.computeIfAbsent(
                            Integer.toString(items.size()), index -> child(index, item)));
        }
        return items;
    }

    /** Like {@link #items}, but returns an empty list if the value is absent. */
    public List<ConfigReader> optionalItems(String expected) {
        return value == null ? List.of() : items(expected);
    }

    /** Like {@link #items}, but treats a string as an array of one item. */
    public List<ConfigReader> oneOrMore() {
        return value instanceof String ? List.of(this) : items("a string or an array of strings");
    }

    /** Returns a copy of this object, empty if it is absent, and marks all its keys as known. */
    public Map<String, Object> asMap() {
        var fields = new LinkedHashMap<String, Object>();
        if (value != null) {
            object().forEach((key, field) -> fields.put(String.valueOf(key), field));
        }
        allowsAnyKey = true;
        return fields;
    }

    /** Returns this value as a required string. */
    public String asString() {
        if (value instanceof String text) {
            return text;
        }
        throw invalid("a string");
    }

    /** Returns this value as a string, or the default if it is absent. */
    public String asString(String defaultValue) {
        return value == null ? defaultValue : asString();
    }

    /** Returns this value as a required array of strings. */
    public List<String> asStrings() {
        return items("an array of strings").stream().map(ConfigReader::asString).toList();
    }

    /** Returns this value as a boolean, or the default if it is absent. */
    public boolean asBoolean(boolean defaultValue) {
        return switch (value) {
            case null -> defaultValue;
            case Boolean flag -> flag;
            default -> throw invalid("true or false");
        };
    }

    /** Returns this value as a non-negative integer, or the default if it is absent. */
    public int asInt(int defaultValue) {
        return switch (value) {
            case null -> defaultValue;
            case Integer number when number >= 0 -> number;
            case Long number when number >= 0 && number <= Integer.MAX_VALUE -> number.intValue();
            default -> throw invalid("an integer from 0 to " + Integer.MAX_VALUE);
        };
    }

    /** Returns this value as a required non-negative integer. */
    public long asLong() {
        return switch (value) {
            case Integer number when number >= 0 -> number;
            case Long number when number >= 0 -> number;
            case null, default -> throw invalid("a non-negative integer");
        };
    }

    /** Returns a required string. */
    public String getString(String key) {
        return findString(key).orElseThrow(() -> invalid(key, "a string"));
    }

    /** Returns a string, or the default if the key is absent. */
    public String getString(String key, String defaultValue) {
        return findString(key).orElse(defaultValue);
    }

    /** Returns a string, or empty if the key is absent. */
    public Optional<String> findString(String key) {
        Object field = value(key);
        boolean isScalar = field instanceof Number || field instanceof Boolean;
        return Optional.ofNullable(field)
                .map(present -> isScalar ? present.toString() : get(key).asString());
    }

    /** Returns a string that must be one of the given choices. The first choice is the default. */
    public String getChoice(String key, String... choices) {
        String choice = getString(key, choices[0]);
        if (!List.of(choices).contains(choice)) {
            throw invalid(key, "one of " + String.join(", ", choices));
        }
        return choice;
    }

    /** Like {@link #getLong(String, long, long)}, for an {@code int}. */
    public int getInt(String key, int min, int max) {
        return (int) getLong(key, min, max);
    }

    /** Like {@link #getLong(String, long, long, long)}, for an {@code int}. */
    public int getInt(String key, int defaultValue, int min, int max) {
        return (int) getLong(key, defaultValue, min, max);
    }

    /**
     * Returns a required integer in the inclusive range.
     *
     * <p>If the key ends in the word {@code ms}, {@code s}, {@code bytes} or {@code bytes_max}, the
     * value may have a unit and is converted: {@code timeout.ms = 30s} yields 30000.
     */
    public long getLong(String key, long min, long max) {
        String lastWord = key.substring(key.replace('_', '.').lastIndexOf('.') + 1);
        return number(key, key.endsWith("bytes_max") ? "bytes" : lastWord, min, max);
    }

    /** Like {@link #getLong(String, long, long)}, with a default for an absent or blank value. */
    public long getLong(String key, long defaultValue, long min, long max) {
        return isBlank(key) ? defaultValue : getLong(key, min, max);
    }

    /**
     * Returns a size in bytes in the inclusive range, or the default if the value is absent or
     * blank. The units are {@code B} (the default), {@code KiB}, {@code MiB} and {@code GiB}.
     */
    public long getSize(String key, long defaultValue, long min, long max) {
        return isBlank(key) ? defaultValue : number(key, "bytes", min, max);
    }

    /**
     * Returns a duration, or the default if it is absent or blank. The units are {@code ms} (the
     * default), {@code s}, {@code m}, {@code h} and {@code d}.
     */
    public Duration getDuration(String key, Duration defaultValue) {
        return isBlank(key)
                ? defaultValue
                : Units.parseDuration(getString(key)).orElseThrow(() -> invalid(key, DURATION));
    }

    /**
     * Rejects a nonzero duration without a unit, which {@link #getDuration} reads as milliseconds.
     * Intended for validating new documents; stored ones may lack the unit.
     */
    public void requireDurationUnit(String key) {
        if (!isBlank(key) && Units.lacksUnit(getString(key))) {
            throw invalid(key, DURATION);
        }
    }

    /** Returns a required boolean: {@code true}, {@code false}, {@code on} or {@code off}. */
    public boolean getBoolean(String key) {
        return switch (String.valueOf(value(key))) {
            case "true", "on" -> true;
            case "false", "off" -> false;
            default -> throw invalid(key, "true or false");
        };
    }

    /** Returns a boolean, or the default if the key is absent. */
    public boolean getBoolean(String key, boolean defaultValue) {
        return has(key) ? getBoolean(key) : defaultValue;
    }

    /**
     * Returns the trimmed, non-blank items of a string array or a comma-separated string, or an
     * empty list if the key is absent.
     */
    public List<String> getStringList(String key) {
        List<String> items =
                switch (value(key)) {
                    case null -> List.of();
                    case String text -> Arrays.asList(text.split(",", -1));
                    default -> get(key).asStrings();
                };
        return items.stream().map(String::strip).filter(item -> !item.isEmpty()).toList();
    }

    /** Returns a file system path, or empty if the value is absent or blank. */
    public Optional<Path> getPath(String key) {
        try {
            return isBlank(key) ? Optional.empty() : Optional.of(Path.of(getString(key)));
        } catch (InvalidPathException e) {
            throw invalid(key, "a path (" + e.getReason() + ")");
        }
    }

    /** Returns the paths of the keys that {@link #rejectUnknownKeys()} would reject. */
    public List<String> unusedKeys() {
        var unused = new ArrayList<String>();
        if (!allowsAnyKey && value instanceof Map<?, ?> map) {
            map.keySet().stream()
                    .map(String::valueOf)
                    .filter(key -> !children.containsKey(key))
                    .forEach(key -> unused.add(child(key, null).path));
        }
        children.values().stream()
                .filter(ConfigReader::isTraversed)
                .forEach(child -> unused.addAll(child.unusedKeys()));
        return unused;
    }

    /**
     * Rejects any key that was never requested, at this position and in the nested objects that
     * were read key by key. Use {@link #has} to accept a key without reading it.
     */
    public void rejectUnknownKeys() {
        if (!allowsAnyKey && value instanceof Map<?, ?>) {
            rejectUnknownKeys(children.keySet());
        }
        children.values().stream()
                .filter(ConfigReader::isTraversed)
                .forEach(ConfigReader::rejectUnknownKeys);
    }

    /**
     * Rejects any key of this object that is not one of the given keys. The error suggests the
     * closest valid key, if one is similar. It omits the value, because the misspelled key may hold
     * a secret.
     */
    public void rejectUnknownKeys(Collection<String> known) {
        for (Object name : object().keySet()) {
            String key = String.valueOf(name);
            if (!known.contains(key)) {
                String hint =
                        closest(key, known)
                                .filter(valid -> isSimilar(key, valid))
                                .map(valid -> "; the closest valid key is \"" + valid + "\"")
                                .orElse("");
                throw child(key, "").error("is an unknown key" + hint);
            }
        }
    }

    /**
     * Returns the candidate with the smallest edit distance to a name, or empty if there is none.
     */
    public static Optional<String> closest(String name, Collection<String> candidates) {
        String prefix = name.substring(0, Math.min(name.length(), MAX_VALUE_LENGTH));
        return candidates.stream()
                .sorted()
                .min(Comparator.comparingInt(candidate -> editDistance(prefix, candidate)));
    }

    /**
     * Returns the candidate from which a name differs only by case or by one typo. Returns empty if
     * there is none, or if the name is itself a candidate.
     */
    public static Optional<String> nearMiss(String name, Collection<String> candidates) {
        String lowerCase = LetterCase.lower(name);
        return candidates.contains(name)
                ? Optional.empty()
                : closest(lowerCase, candidates)
                        .filter(valid -> editDistance(lowerCase, valid) <= 2);
    }

    /** Returns whether two names have at least 60% of their characters in common. */
    private static boolean isSimilar(String name, String valid) {
        return name.length() <= MAX_VALUE_LENGTH
                && 5 * editDistance(LetterCase.lower(name), valid)
                        <= 2 * (name.length() + valid.length());
    }

    /** Creates an exception that reports the value of a key as invalid. */
    public ConfigException invalid(String key, String expected) {
        return get(key).invalid(expected);
    }

    /**
     * Creates an exception that reports this value as invalid.
     *
     * @param expected a noun phrase that describes the valid values, such as {@code "a string"}
     */
    public ConfigException invalid(String expected) {
        if (isProperties && "".equals(value)) {
            return error("is not set, expected " + expected);
        }
        if (isProperties && value != null) {
            return new ConfigException(source, path, value, expected);
        }
        // Objects are not printed because they may contain secrets.
        Predicate<Object> isContainer = item -> item instanceof Map || item instanceof List;
        String actual =
                switch (value) {
                    case null -> "missing";
                    case Map<?, ?> unused -> "an object";
                    case List<?> list when list.stream().anyMatch(isContainer) -> "an array";
                    default -> ValueFormatter.format(value, MAX_VALUE_LENGTH);
                };
        return error("is " + actual + ", expected " + expected);
    }

    /** Like {@link #invalid(String)}, but omits the value. */
    public ConfigException invalidSecret(String expected) {
        return value == null ? invalid(expected) : error("is invalid, expected " + expected);
    }

    /** Creates an exception whose message is the source and the path, followed by the problem. */
    public ConfigException error(String problem) {
        return new ConfigException(this + " " + problem, path, value == null);
    }

    /** Returns the source and the path. Omits the value, which may be secret. */
    @Override
    public String toString() {
        return (source.isEmpty() ? "" : source + ": ") + (path.isEmpty() ? "the document" : path);
    }

    private ConfigReader child(String key, @Nullable Object field) {
        String childPath =
                isProperties ? key : path + "/" + key.replace("~", "~0").replace("/", "~1");
        return new ConfigReader(source, childPath, field, isProperties);
    }

    private Map<?, ?> object() {
        if (value instanceof Map<?, ?> object) {
            return object;
        }
        if (value == null && isSection) {
            return Map.of();
        }
        throw invalid("an object");
    }

    private boolean isTraversed() {
        return isSection || !children.isEmpty();
    }

    private boolean isBlank(String key) {
        return !has(key) || (value(key) instanceof String text && text.isBlank());
    }

    private long number(String key, String unit, long min, long max) {
        String hint =
                switch (unit) {
                    case "ms" -> " (ms), or a duration such as 30s in that range" + DURATION_UNITS;
                    case "s" ->
                            " (s), or a duration of whole seconds in that range" + DURATION_UNITS;
                    case "bytes" ->
                            " (bytes), or a size such as 16MiB in that range (an integer with B, KiB, MiB or GiB)";
                    default -> "";
                };
        return parseNumber(String.valueOf(value(key)).strip(), unit)
                .filter(number -> number >= min && number <= max)
                .orElseThrow(() -> invalid(key, "an integer from " + min + " to " + max + hint));
    }

    private static Optional<Long> parseNumber(String text, String unit) {
        try {
            return Optional.of(Long.parseLong(text));
        } catch (NumberFormatException e) {
            return switch (unit) {
                case "ms" -> Units.parseDuration(text).map(Duration::toMillis);
                case "s" ->
                        Units.parseDuration(text)
                                .filter(duration -> duration.toMillisPart() == 0)
                                .map(Duration::toSeconds);
                case "bytes" -> Units.parseSize(text);
                default -> Optional.empty();
            };
        }
    }

    /** Returns the number of single-character insertions and deletions between two names. */
    public static int editDistance(String from, String to) {
        int[] row = IntStream.rangeClosed(0, to.length()).toArray();
        for (int i = 0; i < from.length(); i++) {
            int[] previous = row.clone();
            row[0] = i + 1;
            for (int j = 0; j < to.length(); j++) {
                row[j + 1] =
                        from.charAt(i) == to.charAt(j)
                                ? previous[j]
                                : 1 + Math.min(row[j], previous[j + 1]);
            }
        }
        return row[to.length()];
    }
}
