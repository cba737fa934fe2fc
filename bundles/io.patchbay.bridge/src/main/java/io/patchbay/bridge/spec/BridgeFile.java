package io.patchbay.bridge.spec;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A file of links and mappings. It uses Bondy's format ({@code {id, kind, version, meta,
 * subscriptions}}) with an additional {@code links} field.
 */
public record BridgeFile(List<LinkSpec> links, List<MappingSpec> mappings) {
    public static final BridgeFile EMPTY = new BridgeFile(List.of(), List.of());

    public static BridgeFile read(byte[] json) throws InvalidSpecException {
        try {
            ConfigReader file = ConfigReader.of(toStringMap(Json.read(json), "the file"));
            String id = SpecNames.sanitize(file.getString("id", "bridges"));
            file.getChoice("kind", "broker_bridge");
            file.getChoice("version", "v1.0");
            file.getSection("meta").asMap();
            var links = new ArrayList<LinkSpec>();
            for (Object link : readList(file, "links")) {
                links.add(LinkSpec.read(toStringMap(link, "a link")));
            }
            var mappings = new ArrayList<MappingSpec>();
            for (Object mapping : readList(file, "subscriptions")) {
                mappings.add(readMapping(mapping, id + "-" + (mappings.size() + 1)));
            }
            if (!file.unusedKeys().isEmpty()) {
                throw new InvalidSpecException(
                        "unknown option " + String.join(", ", file.unusedKeys()));
            }
            return new BridgeFile(links, mappings);
        } catch (InvalidJsonException | ConfigException e) {
            throw new InvalidSpecException(String.valueOf(e.getMessage()));
        }
    }

    /** Parses a mapping, using the default name if it has none. */
    private static MappingSpec readMapping(Object json, String defaultName)
            throws InvalidSpecException {
        var fields = new LinkedHashMap<>(toStringMap(json, defaultName));
        fields.putIfAbsent("name", defaultName);
        try {
            return MappingSpec.read(fields);
        } catch (InvalidSpecException e) {
            throw e.withPrefix(String.valueOf(fields.get("name")));
        }
    }

    private static List<?> readList(ConfigReader file, String key) {
        Object value = file.value(key);
        if (value == null) {
            return List.of();
        }
        if (value instanceof List<?> list) {
            return list;
        }
        throw file.invalid(key, "a list");
    }

    private static Map<String, Object> toStringMap(@Nullable Object json, String description)
            throws InvalidSpecException {
        if (!(json instanceof Map<?, ?> map)) {
            throw new InvalidSpecException(description + " must be a JSON object");
        }
        var object = new LinkedHashMap<String, Object>();
        map.forEach((key, value) -> object.put(String.valueOf(key), value));
        return object;
    }
}
