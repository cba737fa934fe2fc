package io.patchbay.api.config;

import io.patchbay.api.internal.MasterRealm;
import io.patchbay.api.internal.NodePaths;
import io.patchbay.api.internal.Units;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;
import io.patchbay.wamp.format.LetterCase;

import java.lang.invoke.MethodType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** One {@link Setting} of a record: its declaration, and how its value is read. Immutable. */
public final class SettingKey {
    private static final String MAX_DURATION = "24d";

    private final RecordComponent component;
    private final Setting setting;

    /** The type of the value, or of its elements. */
    private final Class<?> type;

    SettingKey(RecordComponent component) {
        this.component = component;
        this.setting = component.getAnnotation(Setting.class);
        Class<?> element =
                component.getGenericType() instanceof ParameterizedType container
                        ? (Class<?>) List.of(container.getActualTypeArguments()).getLast()
                        : component.getType();
        this.type = MethodType.methodType(element).unwrap().returnType();
    }

    /** Returns the key, default and bounds. */
    public Setting setting() {
        return setting;
    }

    /** Returns the description, followed by the declared bounds and the need for a restart. */
    public String description() {
        Description text = component.getAnnotation(Description.class);
        var description = new StringBuilder(text == null ? "" : text.value());
        if (!setting.max().isEmpty()) {
            description.append(" From %s to %s.".formatted(setting.min(), setting.max()));
        } else if (!Set.of("0", "1", "1ms").contains(setting.min())) {
            description.append(" At least %s.".formatted(setting.min()));
        }
        return description + (setting.restart() ? " Requires a restart." : "");
    }

    /** Returns whether this stands for all keys with a prefix. */
    public boolean isWildcard() {
        return setting.key().endsWith("*");
    }

    /** Returns whether the value is a duration. */
    public boolean isDuration() {
        return type == Duration.class;
    }

    /** Returns whether the value is a size in bytes. */
    public boolean isSize() {
        return (type == int.class || type == long.class)
                && (setting.byDefault().endsWith("B") || setting.max().endsWith("B"));
    }

    /** Returns whether the value is a list or set. */
    public boolean isList() {
        return component.getType() == List.class || component.getType() == Set.class;
    }

    /** Returns whether the key must be set. A record may require further keys. */
    public boolean isRequired() {
        return setting.byDefault().isEmpty()
                && component.getType() != Optional.class
                && !isList()
                && !isWildcard();
    }

    /** Returns the type of the value or of its elements, which is primitive where possible. */
    public Class<?> type() {
        return type;
    }

    /** Returns the valid values of an enum or a choice, and otherwise an empty list. */
    public List<String> choices() {
        return List.copyOf(valuesByName().keySet());
    }

    private Map<String, Object> valuesByName() {
        var values = new LinkedHashMap<String, Object>();
        List.of(setting.choices()).forEach(choice -> values.put(choice, choice));
        if (type.isEnum()) {
            for (Object constant : type.getEnumConstants()) {
                String name = ((Enum<?>) constant).name();
                values.put(LetterCase.lower(name).replace('_', '-'), constant);
            }
        }
        return values;
    }

    /** Returns the key of a wildcard without its asterisk. */
    String prefix() {
        return setting.key().substring(0, setting.key().length() - 1);
    }

    /** Reads the value of a key that is not a wildcard from a file, which has all defaults. */
    Object read(ConfigReader file, Path base) {
        String key = setting.key();
        List<String> items = isList() ? file.getStringList(key) : List.of(file.getString(key));
        Format format = format(base, true);
        return collect(
                items.stream()
                        .filter(text -> !text.isEmpty())
                        .map(text -> parse(text, format, file.get(key)))
                        .toList(),
                format,
                file.get(key));
    }

    /** Reads the value from a document, in which the dots of the key separate nested objects. */
    Object readFromDocument(ConfigReader document) {
        ConfigReader parent = parentIn(document);
        if (isWildcard()) {
            Map<String, Object> members = parent.asMap();
            if (type == String.class) {
                members.replaceAll((name, value) -> parent.getString(name));
            }
            return Collections.unmodifiableMap(members);
        }
        String name = setting.key().substring(setting.key().lastIndexOf('.') + 1);
        ConfigReader field = parent.get(name);
        Format format = format(Path.of(""), false);
        if (type == byte[].class && field.value() instanceof byte[] bytes) {
            return collect(List.of(bytes), format, field);
        }
        List<String> items =
                isList()
                        ? parent.getStringList(name)
                        : parent.findString(name).filter(this::isValue).stream().toList();
        if (items.isEmpty() && !setting.byDefault().isEmpty()) {
            items =
                    isList()
                            ? List.of(setting.byDefault().split(" *, *"))
                            : List.of(setting.byDefault());
        }
        return collect(
                items.stream().map(text -> parse(text, format, field)).toList(), format, field);
    }

    /** Returns the object of a document that has this key, or the keys of this wildcard. */
    ConfigReader parentIn(ConfigReader document) {
        List<String> names = List.of(setting.key().split("\\.", -1));
        ConfigReader parent = document;
        for (String name : names.subList(0, names.size() - 1)) {
            parent = parent.getSection(name);
        }
        return parent;
    }

    /** A document, unlike a file, can tell an empty text from an absent one. */
    private boolean isValue(String text) {
        boolean isText = type == String.class || type == byte[].class;
        return !text.isBlank() || (isText && component.getType() == Optional.class);
    }

    /** Converts the values, of which only a list has several, to the type of the component. */
    private Object collect(List<Object> values, Format format, ConfigReader field) {
        Class<?> container = component.getType();
        if (container == List.class) {
            return values;
        } else if (container == Set.class) {
            return Collections.unmodifiableSet(new LinkedHashSet<>(values));
        }
        Optional<Object> value = values.stream().findFirst();
        return container == Optional.class
                ? value
                : value.orElseThrow(() -> field.invalid(format.expected));
    }

    private Object parse(String text, Format format, ConfigReader field) {
        Optional<?> value;
        try {
            value = format.parser.apply(text);
        } catch (IllegalArgumentException e) {
            value = Optional.empty();
        }
        return value.orElseThrow(
                () ->
                        setting.secret()
                                ? field.invalidSecret(format.expected)
                                : field.invalid(format.expected));
    }

    /** A parser that rejects text by returning empty or with an IllegalArgumentException. */
    private record Format(String expected, Function<String, Optional<?>> parser) {}

    private Format format(Path base, boolean needsUnit) {
        if (type.isEnum() || setting.choices().length > 0) {
            return choice();
        } else if (type == String.class) {
            return new Format("a value", Optional::of);
        } else if (type == byte[].class) {
            return new Format(
                    "a value", text -> Optional.of(text.getBytes(StandardCharsets.UTF_8)));
        } else if (type == boolean.class) {
            var flags = Map.of("true", true, "on", true, "false", false, "off", false);
            return new Format("true or false", text -> Optional.ofNullable(flags.get(text)));
        } else if (type == Path.class) {
            return new Format(
                    "a path",
                    text ->
                            Optional.of(
                                    setting.writable()
                                            ? base.resolve(text)
                                            : NodePaths.resolve(base, Path.of(text))));
        } else if (type == URI.class) {
            return new Format("a URL", text -> Optional.of(URI.create(text)));
        } else if (type == Uri.class) {
            boolean isRealm = setting.key().endsWith("realm");
            return new Format(
                    "a WAMP URI",
                    text ->
                            Optional.of(Uri.of(isRealm ? MasterRealm.resolveAlias(text) : text))
                                    .filter(uri -> uri.isValid(UriRule.LOOSE)));
        } else if (isDuration()) {
            String unit = " with a unit (ms, s, m, h or d)";
            return range(
                    "a duration", unit, MAX_DURATION, withUnit(needsUnit, Units::parseDuration));
        } else if (type == double.class) {
            return range("a number", "", "Infinity", text -> Optional.of(Double.valueOf(text)));
        } else if (type == int.class) {
            Format integer = integer(Integer.MAX_VALUE, needsUnit);
            return new Format(
                    integer.expected,
                    text -> integer.parser.apply(text).map(value -> ((Long) value).intValue()));
        } else if (type == long.class) {
            return integer(Long.MAX_VALUE, needsUnit);
        }
        throw new IllegalStateException("unsupported type of setting: " + component);
    }

    private Format choice() {
        Map<String, Object> values = valuesByName();
        return new Format(
                "one of " + String.join(", ", values.keySet()),
                text ->
                        values.keySet().stream()
                                .filter(type.isEnum() ? text::equals : text::equalsIgnoreCase)
                                .findFirst()
                                .map(values::get));
    }

    private Format integer(long largest, boolean needsUnit) {
        if (isSize()) {
            String unit = " with a unit (B, KiB, MiB or GiB)";
            return range("a size", unit, largest + "B", withUnit(needsUnit, Units::parseSize));
        }
        return range(
                "an integer", "", "" + largest, text -> Optional.of(Long.valueOf(text.strip())));
    }

    private <V extends Comparable<V>> Format range(
            String noun, String suffix, String largest, Function<String, Optional<V>> parser) {
        String max = setting.max().isEmpty() ? largest : setting.max();
        V lower = parser.apply(setting.min()).orElseThrow();
        V upper = parser.apply(max).orElseThrow();
        return new Format(
                noun + " from " + setting.min() + " to " + max + suffix,
                text ->
                        parser.apply(text)
                                .filter(value -> value.compareTo(lower) >= 0)
                                .filter(value -> value.compareTo(upper) <= 0));
    }

    private static <V> Function<String, Optional<V>> withUnit(
            boolean needsUnit, Function<String, Optional<V>> parser) {
        return text -> needsUnit && Units.lacksUnit(text) ? Optional.empty() : parser.apply(text);
    }
}
