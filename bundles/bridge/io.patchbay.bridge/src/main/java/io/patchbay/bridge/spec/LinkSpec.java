package io.patchbay.bridge.spec;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.support.spec.UnknownKeyPolicy;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The specification of a link, which is a named connection to a broker.
 *
 * @param connector the connector name
 * @param settings the connector-specific settings
 * @param unknownKeys the policy for settings that the connector does not know
 */
public record LinkSpec(
        String name, String connector, Map<String, Object> settings, UnknownKeyPolicy unknownKeys) {
    private static final String NAME = "name";
    private static final String CONNECTOR = "connector";

    /** Parses {@code {name, connector, ...}}. All other fields are connector settings. */
    public static LinkSpec read(ConfigReader options, UnknownKeyPolicy unknownKeys) {
        String name = SpecNames.readName(options, NAME);
        String connector = options.getString(CONNECTOR, name);
        Map<String, Object> settings = options.asMap();
        settings.remove(NAME);
        settings.remove(CONNECTOR);
        return new LinkSpec(name, connector, settings, unknownKeys);
    }

    public Map<String, Object> toJson() {
        var json = new LinkedHashMap<String, Object>();
        json.put(NAME, name);
        json.put(CONNECTOR, connector);
        json.putAll(settings);
        return json;
    }
}
