package io.patchbay.support.spec;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.internal.Units;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.LetterCase;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Binds a document to a record, reading it with a {@link ConfigReader}. Thread-safe.
 *
 * <p>Keys are the component names in snake case. A scalar ({@code String}, {@code Uri}, {@code
 * Duration}, enum, integer or boolean) is required unless it has a {@link WhenAbsent} or is an
 * {@code Optional}. An absent list, map or record is read as an empty one. Constructors validate
 * with {@link #require}.
 */
public final class RecordBinder<T extends Record> {
    private static final Logger LOG = LoggerFactory.getLogger(RecordBinder.class);

    private final Class<T> type;

    public RecordBinder(Class<T> type) {
        this.type = type;
    }

    /**
     * Binds the object at the reader's position.
     *
     * @throws ConfigException for the first invalid key or value
     */
    public T bind(ConfigReader source, UnknownKeyPolicy unknownKeys) {
        try {
            // Untyped components get a copy, with the same types as after storing the document.
            Object copy = Json.read(Json.write(source.asMap()));
            ConfigReader document = ConfigReader.at(source.source(), source.path(), copy);
            return type.cast(readRecord(document, type, unknownKeys));
        } catch (InvalidJsonException e) {
            throw source.error("is invalid: " + e.getMessage());
        }
    }

    /** Rejects the value of a key unless it is valid. For the constructor of a bound record. */
    public static void require(boolean isValid, String key, String expected) {
        if (!isValid) {
            throw new ConstraintException(key, expected);
        }
    }

    private static Object readRecord(ConfigReader node, Class<?> type, UnknownKeyPolicy policy) {
        ConfigReader object = ConfigReader.at(node.source(), node.path(), node.asMap());
        // A misspelled key also causes a missing value, so missing values are reported last.
        checkKeys(object, type, policy);
        RecordComponent[] components = type.getRecordComponents();
        var values = new Object[components.length];
        for (boolean isPresent : List.of(true, false)) {
            for (int i = 0; i < components.length; i++) {
                if (object.has(key(components[i])) == isPresent) {
                    values[i] =
                            readComponent(
                                    object, components[i], components[i].getGenericType(), policy);
                }
            }
        }
        Class<?>[] types =
                Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
        try {
            Constructor<?> constructor = type.getDeclaredConstructor(types);
            constructor.setAccessible(true);
            return constructor.newInstance(values);
        } catch (InvocationTargetException e) {
            throw e.getCause() instanceof ConstraintException violation
                    ? violation.at(object)
                    : object.error("is invalid: " + e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Cannot instantiate " + type, e);
        }
    }

    private static void checkKeys(ConfigReader object, Class<?> type, UnknownKeyPolicy policy) {
        List<String> keys =
                Arrays.stream(type.getRecordComponents()).map(RecordBinder::key).toList();
        if (policy == UnknownKeyPolicy.REJECT) {
            IgnoredKeys ignored = type.getAnnotation(IgnoredKeys.class);
            var known = new ArrayList<>(keys);
            known.addAll(ignored == null ? List.of() : List.of(ignored.value()));
            object.rejectUnknownKeys(known);
        }
        for (String key : object.asMap().keySet()) {
            if (!keys.contains(key)) {
                LOG.warn("{}: ignoring unsupported key '{}'", object.source(), key);
            }
        }
    }

    private static String key(RecordComponent component) {
        return LetterCase.lower(component.getName().replaceAll("[A-Z]", "_$0"));
    }

    private static Object readComponent(
            ConfigReader parent, RecordComponent component, Type type, UnknownKeyPolicy policy) {
        ConfigReader node = parent.get(key(component));
        Class<?> raw = rawClass(type);
        if (raw == Optional.class) {
            Type content = contentType(type);
            boolean isEmptySection = rawClass(content).isRecord() && Map.of().equals(node.value());
            return node.value() == null || isEmptySection
                    ? Optional.empty()
                    : Optional.of(readComponent(parent, component, content, policy));
        }
        if (raw.isRecord() || raw == List.class || raw == Map.class || raw == Object.class) {
            return readValue(node, type, policy);
        }
        WhenAbsent defaults = component.getAnnotation(WhenAbsent.class);
        boolean isAbsent = node.value() == null || (raw != String.class && "".equals(node.value()));
        return isAbsent && defaults != null
                ? readScalar(
                        ConfigReader.of(Map.of(key(component), defaults.value())), component, raw)
                : readScalar(parent, component, raw);
    }

    /** Reads a record, a container or one of its items, or an untyped value. */
    private static Object readValue(ConfigReader node, Type type, UnknownKeyPolicy policy) {
        Class<?> raw = rawClass(type);
        Object value = node.value();
        if (raw.isRecord()) {
            return readRecord(node, raw, policy);
        } else if (raw == List.class) {
            return node.optionalItems("an array").stream()
                    .map(item -> readItem(node, item, contentType(type), policy))
                    .toList();
        } else if (raw == Map.class) {
            return readMap(node, contentType(type), policy);
        } else if (raw == Object.class) {
            return value == null ? Map.of() : value;
        }
        // Stored specifications may have any value in a map of strings.
        boolean isText =
                value instanceof Number
                        || value instanceof Boolean
                        || policy == UnknownKeyPolicy.WARN;
        return isText ? String.valueOf(value) : node.asString();
    }

    private static Map<String, Object> readMap(
            ConfigReader node, Type content, UnknownKeyPolicy policy) {
        var map = new LinkedHashMap<>(node.asMap());
        if (content == String.class) {
            map.values().removeIf(Objects::isNull);
        }
        if (content != Object.class) {
            map.replaceAll((key, value) -> readItem(node, node.get(key), content, policy));
        }
        return map;
    }

    private static Object readItem(
            ConfigReader container, ConfigReader item, Type type, UnknownKeyPolicy policy) {
        if (item.value() == null) {
            throw container.error("is invalid: null items are not allowed");
        }
        return readValue(item, type, policy);
    }

    private static Object readScalar(
            ConfigReader parent, RecordComponent component, Class<?> type) {
        String key = key(component);
        WhenAbsent range = component.getAnnotation(WhenAbsent.class);
        long min = range == null ? 0 : range.min();
        long max = range == null ? Integer.MAX_VALUE : range.max();
        if (type == int.class || type == Integer.class) {
            return Math.toIntExact(parent.getLong(key, min, max));
        }
        if (type == long.class) {
            return parent.getLong(key, min, max);
        }
        if (type == boolean.class) {
            return parent.getBoolean(key);
        }
        String text = parent.getString(key);
        if (type == Duration.class) {
            String expected = "a duration such as 500ms or 10s (an integer with ms, s, m, h or d)";
            return Units.parseDuration(text).orElseThrow(() -> parent.invalid(key, expected));
        }
        if (type.isEnum()) {
            List<String> names =
                    Arrays.stream(type.getEnumConstants())
                            .map(constant -> LetterCase.lower(((Enum<?>) constant).name()))
                            .toList();
            int index = names.indexOf(LetterCase.lower(text));
            if (index < 0) {
                throw parent.invalid(key, "one of " + String.join(", ", names));
            }
            return type.getEnumConstants()[index];
        }
        return type == Uri.class ? Uri.of(text) : text;
    }

    private static Class<?> rawClass(Type type) {
        return (Class<?>) (type instanceof ParameterizedType generic ? generic.getRawType() : type);
    }

    /** Returns the type of the values in an optional, a list or a map. */
    private static Type contentType(Type container) {
        return List.of(((ParameterizedType) container).getActualTypeArguments()).getLast();
    }

    private static final class ConstraintException extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        private final String key;
        private final String expected;

        ConstraintException(String key, String expected) {
            super(key + ": expected " + expected);
            this.key = key;
            this.expected = expected;
        }

        ConfigException at(ConfigReader object) {
            ConfigReader field = object.get(key);
            return SecretReferences.isSensitive(key)
                    ? field.invalidSecret(expected)
                    : field.invalid(expected);
        }
    }
}
