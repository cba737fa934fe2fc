package io.patchbay.migration;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.json.JsonValues;

import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads and builds JSON and YAML documents, represented as maps, lists and values. */
final class Documents {
    private Documents() {}

    /** Parses a file as YAML if its extension says so, and otherwise as JSON. */
    static ConfigReader read(Path file) throws IOException {
        String name = file.toString();
        String text = Files.readString(file);
        if (!name.matches(".*\\.ya?ml(\\.\\w+)?")) {
            return parseJson(name, text);
        }
        try {
            return ConfigReader.of(
                    name,
                    withStringKeys(new Yaml(new SafeConstructor(new LoaderOptions())).load(text)));
        } catch (YAMLException e) {
            throw new ConfigException(name + ": " + e.getMessage());
        }
    }

    static ConfigReader parseJson(String source, String text) {
        try {
            return ConfigReader.of(source, Json.read(text.getBytes(StandardCharsets.UTF_8)));
        } catch (InvalidJsonException e) {
            throw new ConfigException(source + ": " + e.getMessage());
        }
    }

    private static @Nullable Object withStringKeys(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            var copy = new LinkedHashMap<String, @Nullable Object>();
            map.forEach((key, field) -> copy.put(String.valueOf(key), withStringKeys(field)));
            return copy;
        }
        return value instanceof List<?> list
                ? list.stream().map(Documents::withStringKeys).toList()
                : value;
    }

    /** Returns the fields of an optional object, in order. */
    static Map<String, ConfigReader> fields(ConfigReader object) {
        var fields = new LinkedHashMap<String, ConfigReader>();
        object.asMap().keySet().forEach(key -> fields.put(key, object.get(key)));
        return fields;
    }

    static List<ConfigReader> items(ConfigReader object, String key) {
        return object.get(key).optionalItems("an array");
    }

    /** Returns a mutable source of the realm file. */
    static Map<String, Object> source(String method, String usernames, String cidr) {
        return JsonValues.object("usernames", usernames, "authmethod", method, "cidr", cidr);
    }

    /** Returns a duration as the value of a setting. */
    static String duration(long millis) {
        return millis % 1000 == 0 ? millis / 1000 + "s" : millis + "ms";
    }
}
