package io.patchbay.api.bridge;

import io.patchbay.wamp.InvalidOptionException;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A typed reader for a configuration tree. It tracks which keys were read, so that unknown keys can
 * be reported. Not thread-safe.
 *
 * <p>Values may have their natural type or be strings, as in {@code .cfg} files; {@code null} is
 * treated as absent. If a value is invalid, or is absent and has no default, the getters throw an
 * {@link InvalidOptionException} that names the key, the value and what was expected.
 */
public final class ConfigReader {
    private static final Pattern DURATION = Pattern.compile("([0-9]{1,9})\\s*(ms|s|m|h|d|)");

    private final String path;
    private final Map<String, Object> values;
    private final Set<String> usedKeys = new HashSet<>();
    private final Map<String, ConfigReader> nested = new LinkedHashMap<>();

    private ConfigReader(String path, Map<String, Object> values) {
        this.path = path;
        this.values = values;
    }

    /** Returns a reader backed by the given map. */
    public static ConfigReader of(Map<String, Object> values) {
        return new ConfigReader("", values);
    }

    /** Returns whether the key has a non-null value, and marks it as used. */
    public boolean has(String key) {
        return value(key) != null;
    }

    /** Returns a required string. */
    public String getString(String key) {
        return findString(key).orElseThrow(() -> invalid(key, "text"));
    }

    /** Returns a string, or the default if the key is absent. */
    public String getString(String key, String defaultValue) {
        return findString(key).orElse(defaultValue);
    }

    /** Returns a string, or empty if the key is absent. Numbers and booleans are converted. */
    public Optional<String> findString(String key) {
        Object value = value(key);
        return switch (value) {
            case null -> Optional.empty();
            case String text -> Optional.of(text);
            case Number number -> Optional.of(number.toString());
            case Boolean flag -> Optional.of(flag.toString());
            default -> throw invalid(key, "text");
        };
    }

    /** Returns a string that must be one of the given choices. The first choice is the default. */
    public String getChoice(String key, String... choices) {
        String choice = getString(key, choices[0]);
        if (!List.of(choices).contains(choice)) {
            throw invalid(key, "one of " + String.join(", ", choices));
        }
        return choice;
    }

    /**
     * Returns an integer in the inclusive range, or the default if the value is absent or blank.
     */
    public int getInt(String key, int defaultValue, int min, int max) {
        return (int) getLong(key, defaultValue, min, max);
    }

    /**
     * Returns an integer in the inclusive range, or the default if the value is absent or blank.
     */
    public long getLong(String key, long defaultValue, long min, long max) {
        String text = getString(key, "");
        if (text.isBlank()) {
            return defaultValue;
        }
        try {
            long number = Long.parseLong(text.strip());
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException e) {
            // Reported below, like an out-of-range number.
        }
        throw invalid(key, "an integer from " + min + " to " + max);
    }

    /** Returns a boolean. Accepts {@code true}, {@code false}, {@code on} and {@code off}. */
    public boolean getBoolean(String key, boolean defaultValue) {
        return switch (getString(key, defaultValue ? "true" : "false")) {
            case "true", "on" -> true;
            case "false", "off" -> false;
            default -> throw invalid(key, "true or false");
        };
    }

    /**
     * Returns a duration, written as an integer with the unit {@code ms} (the default), {@code s},
     * {@code m}, {@code h} or {@code d}.
     */
    public Duration getDuration(String key, Duration defaultValue) {
        String text = getString(key, "");
        if (text.isBlank()) {
            return defaultValue;
        }
        Matcher matcher = DURATION.matcher(text.strip());
        if (!matcher.matches()) {
            throw invalid(key, "a duration such as 500ms or 10s");
        }
        long number = Long.parseLong(matcher.group(1));
        return switch (matcher.group(2)) {
            case "s" -> Duration.ofSeconds(number);
            case "m" -> Duration.ofMinutes(number);
            case "h" -> Duration.ofHours(number);
            case "d" -> Duration.ofDays(number);
            default -> Duration.ofMillis(number);
        };
    }

    /**
     * Returns the trimmed, non-blank items of a string list or a comma-separated string, or an
     * empty list if the key is absent.
     */
    public List<String> getStringList(String key) {
        Object value = value(key);
        List<?> items =
                switch (value) {
                    case null -> List.of();
                    case String text -> Arrays.asList(text.split(",", -1));
                    case List<?> list -> list;
                    default -> throw invalid(key, "a list of strings");
                };
        var strings = new ArrayList<String>();
        for (Object item : items) {
            if (!(item instanceof String text)) {
                throw invalid(key, "a list of strings");
            }
            if (!text.isBlank()) {
                strings.add(text.strip());
            }
        }
        return List.copyOf(strings);
    }

    /** Returns a reader for a nested object, which is empty if the key is absent. */
    public ConfigReader getSection(String key) {
        ConfigReader cached = nested.get(key);
        if (cached != null) {
            return cached;
        }
        Object value = value(key);
        if (value != null && !(value instanceof Map<?, ?>)) {
            throw invalid(key, "an object");
        }
        var inner = new LinkedHashMap<String, Object>();
        if (value instanceof Map<?, ?> map) {
            map.forEach((name, item) -> inner.put(String.valueOf(name), item));
        }
        var options = new ConfigReader(path + key + ".", inner);
        nested.put(key, options);
        return options;
    }

    /** Returns the underlying map and marks all keys as used. */
    public Map<String, Object> asMap() {
        usedKeys.addAll(values.keySet());
        nested.clear();
        return values;
    }

    /** Returns the dotted paths of the keys that have not been read, including nested keys. */
    public List<String> unusedKeys() {
        var unused = new ArrayList<String>();
        for (String key : values.keySet()) {
            if (!usedKeys.contains(key)) {
                unused.add(path + key);
            }
        }
        nested.values().forEach(options -> unused.addAll(options.unusedKeys()));
        return unused;
    }

    /** Creates an exception that reports the value of the key as invalid. */
    public InvalidOptionException invalid(String key, String expected) {
        return new InvalidOptionException(path + key, values.get(key), expected);
    }

    /** Returns the raw value, or {@code null} if the key is absent. */
    public @Nullable Object value(String key) {
        usedKeys.add(key);
        return values.get(key);
    }

    /** Lists only the keys, because values may be secret. */
    @Override
    public String toString() {
        return path + values.keySet();
    }
}
