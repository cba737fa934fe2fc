package io.patchbay.bridge.spec;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The specification of a link, which is a named connection to a broker.
 *
 * @param connector the connector name
 * @param settings the connector-specific settings
 */
public record LinkSpec(String name, String connector, Map<String, Object> settings) {
    private static final String NAME = "name";
    private static final String CONNECTOR = "connector";

    /** Parses {@code {name, connector, ...}}. All other fields are connector settings. */
    public static LinkSpec read(Map<String, Object> json) throws InvalidSpecException {
        try {
            ConfigReader options = ConfigReader.of(json);
            String name = SpecNames.readName(options, NAME);
            String connector = SpecNames.normalize(options.getString(CONNECTOR, name));
            var settings = new LinkedHashMap<>(json);
            settings.remove(NAME);
            settings.remove(CONNECTOR);
            return new LinkSpec(name, connector, settings);
        } catch (ConfigException e) {
            throw new InvalidSpecException(String.valueOf(e.getMessage()));
        }
    }

    public Map<String, Object> toJson() {
        var json = new LinkedHashMap<String, Object>();
        json.put(NAME, name);
        json.put(CONNECTOR, connector);
        json.putAll(settings);
        return json;
    }
}
