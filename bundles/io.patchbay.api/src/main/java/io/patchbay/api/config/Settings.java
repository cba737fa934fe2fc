package io.patchbay.api.config;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A typed, validating reader for the properties of a component. Immutable.
 *
 * <p>Keys and defaults come from the component's {@code @ObjectClassDefinition}. Values may have
 * their declared type or be strings, as in configuration files. The getters throw {@link
 * InvalidSettingException} for an invalid value and {@link IllegalArgumentException} for an
 * undefined key.
 */
public final class Settings {
    private static final String FILE = "felix.fileinstall.filename";
    private static final String SERVICE_PID = "service.pid";

    private final String source;
    private final Map<String, Object> values;

    private Settings(String source, Map<String, Object> values) {
        this.source = source;
        this.values = values;
    }

    /**
     * Creates settings from component properties.
     *
     * @param pid the source name for error messages, if the properties contain no file name or PID
     * @param definition the annotation type that declares the keys and defaults
     */
    public static Settings of(
            String pid, Class<? extends Annotation> definition, Map<String, ?> properties) {
        var values = new TreeMap<String, Object>();
        for (Method key : definition.getDeclaredMethods()) {
            String name = propertyName(key.getName());
            Object configured = properties.get(name);
            values.put(name, configured != null ? configured : key.getDefaultValue());
        }
        return new Settings(source(pid, properties), values);
    }

    /**
     * Returns the instance name of a factory component: {@code public} for the file {@code
     * <pid>-public.cfg}, or {@code default} if there is no configuration.
     */
    public static String instance(String pid, Map<String, ?> properties) {
        String source = source(pid, properties);
        int dot = source.lastIndexOf('.');
        String base =
                source.endsWith(".cfg") || source.endsWith(".config")
                        ? source.substring(0, dot)
                        : source;
        return base.length() > pid.length() + 1 && base.startsWith(pid)
                ? base.substring(pid.length() + 1)
                : "default";
    }

    /** Returns the name of the configuration file, or the PID if there is none. */
    public String source() {
        return source;
    }

    /** Returns the value as a trimmed string. Array elements are joined with commas. */
    public String getString(String key) {
        Object value = values.get(key);
        if (value == null) {
            throw new IllegalArgumentException(
                    "key is not declared in the configuration definition: " + key);
        }
        return value instanceof Object[] list
                ? String.join(",", Arrays.asList(list).stream().map(String::valueOf).toList())
                : value.toString().trim();
    }

    /** Returns a string that must be one of the given choices. */
    public String getChoice(String key, String... choices) {
        String value = getString(key);
        if (!List.of(choices).contains(value)) {
            throw invalid(key, "one of " + String.join(", ", choices));
        }
        return value;
    }

    /** Returns an integer that must be in the inclusive range. */
    public int getInt(String key, int min, int max) {
        return (int) getLong(key, min, max);
    }

    /** Returns an integer that must be in the inclusive range. */
    public long getLong(String key, long min, long max) {
        try {
            long value = Long.parseLong(getString(key));
            if (value >= min && value <= max) {
                return value;
            }
        } catch (NumberFormatException e) {
            // Reported below, like an out-of-range number.
        }
        throw invalid(key, "an integer from " + min + " to " + max);
    }

    /** Returns a boolean, which must be written as {@code true} or {@code false}. */
    public boolean getBoolean(String key) {
        return getChoice(key, "true", "false").equals("true");
    }

    /** Returns the trimmed, non-blank items of a comma-separated value. */
    public List<String> getStringList(String key) {
        var items = new ArrayList<String>();
        for (String item : getString(key).split(",", -1)) {
            if (!item.isBlank()) {
                items.add(item.trim());
            }
        }
        return List.copyOf(items);
    }

    /** Returns a path, or empty if the value is an empty string. */
    public Optional<Path> getPath(String key) {
        String value = getString(key);
        try {
            return value.isEmpty() ? Optional.empty() : Optional.of(Path.of(value));
        } catch (InvalidPathException e) {
            throw invalid(key, "a path (" + e.getReason() + ")");
        }
    }

    /** Creates an exception that reports the value of the key as invalid. */
    public InvalidSettingException invalid(String key, String expectation) {
        return new InvalidSettingException(source, key, values.getOrDefault(key, ""), expectation);
    }

    private static String source(String pid, Map<String, ?> properties) {
        if (properties.get(FILE) instanceof String file) {
            return file.substring(file.lastIndexOf('/') + 1);
        }
        return properties.get(SERVICE_PID) instanceof String configured ? configured : pid;
    }

    /** Maps an annotation method name to its property name, as Declarative Services does. */
    private static String propertyName(String method) {
        return method.replace("$", "").replace("__", "\0").replace('_', '.').replace('\0', '_');
    }
}
