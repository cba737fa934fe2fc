package io.patchbay.api.config;

import org.jspecify.annotations.Nullable;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Creates a {@linkplain SettingsFile settings record} from the properties of a Declarative Services
 * component, or from a JSON document. Thread-safe, and may block on file I/O.
 *
 * <pre>{@code
 * @SettingsFile(pid = "com.example.cache")
 * record CacheSettings(
 *         @Setting(key = "ttl", byDefault = "30s", max = "1h")
 *         @Description("Time to live of an entry.")
 *         Duration ttl) {}
 * }</pre>
 *
 * <p>A component must not fall back to defaults if its configuration is invalid. On activation, it
 * throws the {@link ConfigException}, which makes a starting router exit. On modification, it logs
 * the error and keeps its previous settings.
 */
public final class SettingsBinder {
    /** Reflection is slow, and connectors bind the options of single records. */
    private static final ClassValue<List<Part>> PARTS =
            new ClassValue<>() {
                @Override
                protected List<Part> computeValue(Class<?> type) {
                    return Stream.of(type.getRecordComponents()).map(Part::of).toList();
                }
            };

    private final ConfigReader file;
    private final Map<String, String> defaults;
    private final Path base;

    private SettingsBinder(Class<?> type, String source, Map<String, ?> properties, Path base) {
        String[] prefixes =
                keys(type).stream()
                        .filter(SettingKey::isWildcard)
                        .map(SettingKey::prefix)
                        .toArray(String[]::new);
        this.defaults = defaults(type);
        this.file = ComponentConfig.read(source, defaults, properties, prefixes);
        this.base = base;
    }

    /** Like {@link #bind(Class, Map, Path)}, for a record without paths. */
    public static <T extends Record> T bind(Class<T> type, Map<String, ?> properties) {
        return bind(type, properties, Path.of(""));
    }

    /**
     * Validates the properties and returns the settings, with defaults for absent keys.
     *
     * @param type a record that is annotated with {@link SettingsFile}
     * @param base the directory against which relative paths are resolved
     * @throws ConfigException if a key is unknown or set twice, or a value is invalid or refers to
     *     an unset variable
     */
    public static <T extends Record> T bind(Class<T> type, Map<String, ?> properties, Path base) {
        return bind(type, type.getAnnotation(SettingsFile.class).pid(), properties, base);
    }

    /** Like {@link #bind(Class, Map, Path)}, for any record of settings and a named source. */
    public static <T extends Record> T bind(
            Class<T> type, String source, Map<String, ?> properties, Path base) {
        var binder = new SettingsBinder(type, source, properties, base);
        return construct(type, binder::read, binder::invalid);
    }

    /**
     * Reads the settings from an object of a JSON document. Does not block.
     *
     * <p>The dots of a key separate nested objects, and a list may be an array. A duration without
     * a unit is in milliseconds, and a size in bytes. Paths are not resolved. The keys are marked
     * as known, but {@linkplain ConfigReader#rejectUnknownKeys() unknown ones} are left to the
     * owner of the document.
     *
     * @throws ConfigException if a value is invalid; its path is the JSON pointer of the value
     */
    public static <T extends Record> T bind(Class<T> type, ConfigReader document) {
        return construct(
                type,
                key -> key.readFromDocument(document),
                violation -> invalid(violation, keys(type), document));
    }

    /**
     * Returns the errors of all invalid values of a document, of which {@link #bind(Class,
     * ConfigReader)} throws only the first. Each invalid value is replaced with its default, so the
     * constraints of the constructor are checked only as long as the required values are valid.
     */
    public static List<ConfigException> findErrors(
            Class<? extends Record> type, ConfigReader document) {
        var errors = new LinkedHashMap<String, ConfigException>();
        for (SettingKey key : keys(type)) {
            try {
                key.readFromDocument(document);
            } catch (ConfigException e) {
                errors.put(key.setting().key(), e);
            }
        }
        ConfigReader empty = ConfigReader.of(Map.of());
        int known;
        do {
            known = errors.size();
            try {
                construct(
                        type,
                        key ->
                                key.readFromDocument(
                                        errors.containsKey(key.setting().key()) ? empty : document),
                        violation ->
                                errors.computeIfAbsent(
                                        violation.path(),
                                        path -> invalid(violation, keys(type), document)));
                break;
            } catch (ConfigException e) {
                // A new violation has been recorded, or no further progress is possible.
            }
        } while (errors.size() > known);
        return List.copyOf(errors.values());
    }

    /** Returns the settings of a record and of its nested records, in the order of declaration. */
    public static List<SettingKey> keys(Class<?> type) {
        var keys = new ArrayList<SettingKey>();
        for (Part part : PARTS.get(type)) {
            keys.addAll(part.key == null ? keys(part.type) : List.of(part.key));
        }
        return keys;
    }

    /** Returns the defaults of a record by key, without the wildcards. */
    public static Map<String, String> defaults(Class<?> type) {
        var defaults = new TreeMap<String, String>();
        for (SettingKey key : keys(type)) {
            if (!key.isWildcard()) {
                defaults.put(key.setting().key(), key.setting().byDefault());
            }
        }
        return defaults;
    }

    /**
     * Rejects the value of a key unless it is valid. For the constructor of a settings record; the
     * binder adds the file and the value to the error.
     *
     * @param expected a noun phrase that describes the valid values, such as {@code "a host name"}
     */
    public static void require(boolean isValid, String key, String expected) {
        if (!isValid) {
            throw new ConstraintException(key, expected, false);
        }
    }

    /** Like {@link #require}, but the error omits the value, which may contain credentials. */
    public static void requireSecret(boolean isValid, String key, String expected) {
        if (!isValid) {
            throw new ConstraintException(key, expected, true);
        }
    }

    /** A component of a record, which is a record of further settings if it has no key. */
    private record Part(Class<?> type, @Nullable SettingKey key) {
        static Part of(RecordComponent component) {
            if (component.isAnnotationPresent(Setting.class)) {
                return new Part(component.getType(), new SettingKey(component));
            } else if (component.getType().isRecord()) {
                return new Part(component.getType(), null);
            }
            throw new IllegalArgumentException(
                    component.getDeclaringRecord() + ": " + component + " lacks @Setting");
        }
    }

    private static <T> T construct(
            Class<T> type,
            Function<SettingKey, Object> read,
            Function<ConstraintException, ConfigException> explain) {
        List<Part> parts = PARTS.get(type);
        Object[] values =
                parts.stream()
                        .map(
                                it ->
                                        it.key == null
                                                ? construct(it.type, read, explain)
                                                : read.apply(it.key))
                        .toArray();
        try {
            Constructor<T> constructor =
                    type.getDeclaredConstructor(
                            parts.stream().map(Part::type).toArray(Class<?>[]::new));
            constructor.setAccessible(true);
            return constructor.newInstance(values);
        } catch (InvocationTargetException e) {
            throw switch (e.getCause()) {
                case ConstraintException violation -> explain.apply(violation);
                case RuntimeException failure -> failure;
                case LinkageError error -> throw error;
                case null, default -> new IllegalStateException("cannot construct " + type, e);
            };
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot construct " + type, e);
        }
    }

    private Object read(SettingKey key) {
        return key.isWildcard() ? undeclaredKeys(key.prefix()) : key.read(file, base);
    }

    private Map<String, String> undeclaredKeys(String prefix) {
        var values = new TreeMap<String, String>();
        for (String key : file.asMap().keySet()) {
            if (key.startsWith(prefix) && !defaults.containsKey(key)) {
                values.put(key.substring(prefix.length()), file.getString(key));
            }
        }
        return Collections.unmodifiableMap(values);
    }

    private ConfigException invalid(ConstraintException violation) {
        return violation.at(file.get(violation.path()), defaults.containsKey(violation.path()));
    }

    private static ConfigException invalid(
            ConstraintException violation, List<SettingKey> keys, ConfigReader document) {
        String path = violation.path();
        for (SettingKey key : keys) {
            if (key.setting().key().equals(path)) {
                String name = path.substring(path.lastIndexOf('.') + 1);
                return violation.at(key.parentIn(document).get(name), !key.setting().secret());
            } else if (key.isWildcard() && path.startsWith(key.prefix())) {
                String name = path.substring(key.prefix().length());
                return violation.at(key.parentIn(document).get(name), false);
            }
        }
        return violation.at(document.get(path), false);
    }

    /** Thrown by {@link #require}. Its path is the key. */
    private static final class ConstraintException extends ConfigException {
        private static final long serialVersionUID = 1;

        private final String expected;
        private final boolean isSecret;

        ConstraintException(String key, String expected, boolean isSecret) {
            super(key + ": expected " + expected, key, false);
            this.expected = expected;
            this.isSecret = isSecret;
        }

        /**
         * Omits the values of wildcard keys and of URLs with a user, which are often credentials.
         */
        private ConfigException at(ConfigReader value, boolean isPlainSetting) {
            return isPlainSetting && !isSecret && !String.valueOf(value.value()).contains("@")
                    ? value.invalid(expected)
                    : value.invalidSecret(expected);
        }
    }
}
