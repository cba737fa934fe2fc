package io.patchbay.api.config;

import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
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
        this.type =
                component.getGenericType() instanceof ParameterizedType container
                        ? (Class<?>) container.getActualTypeArguments()[0]
                        : component.getType();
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
        return setting.key().endsWith(".*");
    }

    /** Returns whether the value is a duration. */
    public boolean isDuration() {
        return type == Duration.class;
    }

    /** Returns whether the value is a size in bytes. */
    public boolean isSize() {
        return (type == int.class || type == long.class) && setting.byDefault().endsWith("B");
    }

    /** Returns the key of a wildcard without its asterisk. */
    String prefix() {
        return setting.key().substring(0, setting.key().length() - 1);
    }

    /** Reads the value of a key that is not a wildcard. */
    Object read(ConfigReader file, Path base) {
        String text = file.getString(setting.key());
        Class<?> container = component.getType();
        if (container == Optional.class) {
            return text.isEmpty() ? Optional.empty() : Optional.of(parse(text, file, base));
        }
        if (container != List.class && container != Set.class) {
            return parse(text, file, base);
        }
        List<Object> items =
                file.getStringList(setting.key()).stream()
                        .map(item -> parse(item, file, base))
                        .toList();
        return container == List.class
                ? items
                : Collections.unmodifiableSet(new LinkedHashSet<>(items));
    }

    private Object parse(String text, ConfigReader file, Path base) {
        Format format = format(base);
        try {
            return Optional.of(text)
                    .filter(value -> !value.isEmpty())
                    .flatMap(format.parser)
                    .orElseThrow(() -> file.invalid(setting.key(), format.expected));
        } catch (IllegalArgumentException e) {
            throw file.invalid(setting.key(), format.expected);
        }
    }

    /** A parser that rejects text by returning empty or with an IllegalArgumentException. */
    private record Format(String expected, Function<String, Optional<?>> parser) {}

    private Format format(Path base) {
        if (type == String.class) {
            return new Format("a value", Optional::of);
        } else if (type == boolean.class) {
            var flags = Map.of("true", true, "on", true, "false", false, "off", false);
            return new Format("true or false", text -> Optional.ofNullable(flags.get(text)));
        } else if (type == Path.class) {
            return new Format("a path", text -> Optional.of(base.resolve(text)));
        } else if (type == URI.class) {
            return new Format("a URL", text -> Optional.of(URI.create(text)));
        } else if (type == Uri.class) {
            return new Format(
                    "a WAMP URI",
                    text -> Optional.of(Uri.of(text)).filter(uri -> uri.isValid(UriRule.LOOSE)));
        } else if (type.isEnum()) {
            return choice();
        } else if (isDuration()) {
            String unit = " with a unit (ms, s, m, h or d)";
            return range("a duration", unit, MAX_DURATION, withUnit(Units::parseDuration));
        } else if (type == double.class) {
            return range("a number", "", "Infinity", text -> Optional.of(Double.valueOf(text)));
        } else if (type == int.class) {
            Format integer = integer(Integer.MAX_VALUE);
            return new Format(
                    integer.expected,
                    text -> integer.parser.apply(text).map(value -> ((Long) value).intValue()));
        } else if (type == long.class) {
            return integer(Long.MAX_VALUE);
        }
        throw new IllegalStateException("unsupported type of setting: " + component);
    }

    private Format choice() {
        var choices = new LinkedHashMap<String, Object>();
        for (Object constant : type.getEnumConstants()) {
            String name = ((Enum<?>) constant).name();
            choices.put(name.toLowerCase(Locale.ROOT).replace('_', '-'), constant);
        }
        return new Format(
                "one of " + String.join(", ", choices.keySet()),
                text -> Optional.ofNullable(choices.get(text)));
    }

    private Format integer(long largest) {
        if (isSize()) {
            String unit = " with a unit (B, KiB, MiB or GiB)";
            return range("a size", unit, largest + "B", withUnit(Units::parseSize));
        }
        return range("an integer", "", "" + largest, text -> Optional.of(Long.valueOf(text)));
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
            Function<String, Optional<V>> parser) {
        return text -> Units.lacksUnit(text) ? Optional.empty() : parser.apply(text);
    }
}
