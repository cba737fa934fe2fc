package io.patchbay.gateway.outbound;

import io.patchbay.support.secret.Secrets;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A typed reader for one section of a service specification. An invalid value causes an {@link
 * IllegalArgumentException} that states its path, the value and what was expected.
 *
 * @param secrets resolves secret references in string values
 */
record ServiceSpecReader(String path, Map<?, ?> values, Secrets secrets) {
    private static final Pattern DURATION = Pattern.compile("(\\d+)(ms|s|m|h)?");

    ServiceSpecReader getSection(String key) {
        Object value = values.get(key);
        if (value == null) {
            return new ServiceSpecReader(path + "." + key, Map.of(), secrets);
        }
        if (value instanceof Map<?, ?> map) {
            return new ServiceSpecReader(path + "." + key, map, secrets);
        }
        throw invalid(key, "an object");
    }

    /** Returns all subsections by name. */
    Map<String, ServiceSpecReader> getSections() {
        var sections = new LinkedHashMap<String, ServiceSpecReader>();
        values.keySet().forEach(key -> sections.put(key.toString(), getSection(key.toString())));
        return sections;
    }

    boolean isEmpty() {
        return values.isEmpty();
    }

    String requireString(String key) {
        String text = getString(key, "");
        if (text.isEmpty()) {
            throw invalid(key, "a non-empty string");
        }
        return text;
    }

    String getString(String key, String defaultValue) {
        Object value = values.get(key);
        if (value instanceof Map) {
            throw invalid(key, "a string");
        }
        return value == null ? defaultValue : value.toString().strip();
    }

    /** Returns the value in lower case. It must match one of the choices, ignoring case. */
    String getChoice(String key, String defaultValue, String... choices) {
        String choice = getString(key, defaultValue);
        if (!Arrays.asList(choices).contains(choice.toLowerCase(Locale.ROOT))) {
            throw invalid(key, "one of " + String.join(", ", choices));
        }
        return choice.toLowerCase(Locale.ROOT);
    }

    int getInt(String key, int defaultValue, int max) {
        String text = getString(key, String.valueOf(defaultValue));
        if (text.matches("\\d{1,9}") && Integer.parseInt(text) <= max) {
            return Integer.parseInt(text);
        }
        throw invalid(key, "an integer from 0 to " + max);
    }

    /**
     * Parses a duration such as {@code 30s} or {@code 5m}. A number without a unit means
     * milliseconds.
     */
    Duration getDuration(String key, Duration defaultValue) {
        String text = getString(key, "");
        if (text.isEmpty()) {
            return defaultValue;
        }
        Matcher matcher = DURATION.matcher(text);
        if (!matcher.matches() || matcher.group(1).length() > 9) {
            throw invalid(key, "a duration such as 30s or 5m");
        }
        long count = Long.parseLong(matcher.group(1));
        return switch (matcher.group(2) == null ? "ms" : matcher.group(2)) {
            case "s" -> Duration.ofSeconds(count);
            case "m" -> Duration.ofMinutes(count);
            case "h" -> Duration.ofHours(count);
            default -> Duration.ofMillis(count);
        };
    }

    /** Returns all values as strings, with secret references resolved. */
    Map<String, String> getStringMap() {
        var strings = new LinkedHashMap<String, String>();
        values.forEach(
                (key, value) -> strings.put(key.toString(), resolveSecrets(key.toString(), value)));
        return strings;
    }

    private String resolveSecrets(String key, @Nullable Object value) {
        return secrets.resolve(String.valueOf(value))
                .orElseThrow(() -> invalid(key, "a reference to an existing secret"));
    }

    IllegalArgumentException invalid(String key, String expected) {
        Object value = values.get(key);
        return new IllegalArgumentException(
                path + "." + key + " = " + (value == null ? "" : value) + ": expected " + expected);
    }
}
