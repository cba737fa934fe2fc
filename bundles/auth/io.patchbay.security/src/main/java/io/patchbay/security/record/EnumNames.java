package io.patchbay.security.record;

import io.patchbay.api.config.ConfigReader;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Converts between enum constants and their lower-case names in JSON documents. */
final class EnumNames {
    private EnumNames() {}

    static String of(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    /** Parses the exact name of a constant, or returns the default if the value is absent. */
    static <E extends Enum<E>> E read(ConfigReader reader, E defaultValue) {
        E[] constants = defaultValue.getDeclaringClass().getEnumConstants();
        List<String> names = Stream.of(constants).map(EnumNames::of).toList();
        int index = names.indexOf(reader.asString(of(defaultValue)));
        if (index < 0) {
            String leading = String.join("\", \"", names.subList(0, names.size() - 1));
            throw reader.invalid("\"%s\" or \"%s\"".formatted(leading, names.getLast()));
        }
        return constants[index];
    }
}
