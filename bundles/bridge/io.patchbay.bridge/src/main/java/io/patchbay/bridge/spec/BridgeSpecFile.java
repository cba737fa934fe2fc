package io.patchbay.bridge.spec;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.support.spec.UnknownKeyPolicy;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A file of links and mappings. Mappings without a name are named after its {@code id}. */
public record BridgeSpecFile(List<LinkSpec> links, List<MappingSpec> mappings) {
    public static final BridgeSpecFile EMPTY = new BridgeSpecFile(List.of(), List.of());

    /** Parses a file. Throws a {@link ConfigException} if it is well-formed but invalid. */
    public static BridgeSpecFile read(byte[] json) throws InvalidJsonException {
        ConfigReader file = ConfigReader.of("", Json.read(json));
        file.rejectUnknownKeys(List.of("id", "meta", "links", "mappings"));
        String id = SpecNames.sanitize(file.getString("id", "bridges"));
        file.getSection("meta");
        var links = new LinkedHashMap<String, LinkSpec>();
        for (ConfigReader link : file.get("links").optionalItems("an array of links")) {
            putUnique(links, link, LinkSpec.read(link, UnknownKeyPolicy.REJECT));
        }
        var mappings = new LinkedHashMap<String, MappingSpec>();
        for (ConfigReader item : file.get("mappings").optionalItems("an array of mappings")) {
            Map<String, Object> fields = item.asMap();
            fields.putIfAbsent("name", id + "-" + (mappings.size() + 1));
            ConfigReader mapping =
                    ConfigReader.at("mapping " + fields.get("name"), item.path(), fields);
            putUnique(mappings, mapping, MappingSpec.read(mapping, UnknownKeyPolicy.REJECT));
        }
        return new BridgeSpecFile(List.copyOf(links.values()), List.copyOf(mappings.values()));
    }

    private static <T> void putUnique(Map<String, T> specs, ConfigReader source, T spec) {
        if (specs.put(source.getString("name"), spec) != null) {
            throw source.invalid("name", "a unique name");
        }
    }
}
