package io.patchbay.bridge.spec;

import io.patchbay.api.bridge.ConverterFactory;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.wamp.MatchPolicy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The encoding of a mapping's keys or values.
 *
 * @param type the name of a built-in encoding or of a converter
 * @param settings the converter's settings, with unresolved secret references
 * @param key the key that selects the encoding, one of {@link #KEYS}
 */
public record EncodingSpec(
        String type, Map<String, Object> settings, MappingSpec mapping, String key) {
    public static final String VALUE = "encoding";
    public static final String KEY = "key_encoding";
    public static final List<String> KEYS = List.of(VALUE, KEY);
    public static final String TYPE = "type";

    private static final List<String> BUILT_IN =
            List.of("json", "msgpack", "cbor", "string", "raw");
    private static final Pattern EVENT_REFERENCE = Pattern.compile("(?s)\\{\\{.*\\bevent\\b");

    /** Reads the encoding of values, which defaults to JSON. */
    public static EncodingSpec ofValues(MappingSpec mapping) {
        return read(mapping, VALUE)
                .orElseGet(() -> new EncodingSpec("json", Map.of(), mapping, VALUE));
    }

    /** Reads the encoding that a key selects, or returns empty if the key is absent. */
    public static Optional<EncodingSpec> read(MappingSpec mapping, String key) {
        ConfigReader encoding = section(mapping).get(key);
        if (encoding.value() == null) {
            return Optional.empty();
        }
        // A bare name must be built in, so that a typo is not taken for a missing converter.
        if (encoding.value() instanceof String name && BUILT_IN.contains(name)) {
            return Optional.of(new EncodingSpec(name, Map.of(), mapping, key));
        }
        if (!(encoding.value() instanceof Map)) {
            throw encoding.invalid(
                    "one of "
                            + String.join(", ", BUILT_IN)
                            + ", or an object that names a converter, such as {\"type\": \"avro\"}");
        }
        String type = encoding.getString(TYPE);
        if (BUILT_IN.contains(type)) {
            mapping.unknownKeys().check(encoding);
        }
        Map<String, Object> settings = encoding.asMap();
        settings.remove(TYPE);
        return Optional.of(new EncodingSpec(type, settings, mapping, key));
    }

    private static ConfigReader section(MappingSpec mapping) {
        return mapping.from() != null
                ? mapping.reader("/from", mapping.from())
                : mapping.reader("/action", mapping.action()).getSection("options");
    }

    public boolean isBuiltIn() {
        return BUILT_IN.contains(type);
    }

    /** Returns a reader for the resolved settings, which reports their position in the mapping. */
    public ConfigReader reader(Map<String, Object> resolved) {
        return mapping.reader(section(mapping).get(key).path(), resolved);
    }

    public ConverterFactory.Usage usage(Path baseDirectory) {
        MappingSpec.Match match = mapping.match();
        Object topic = mapping.action().get("topic");
        boolean hasConstantTopic =
                match != null
                        && (topic == null
                                ? match.policy() == MatchPolicy.EXACT
                                : !EVENT_REFERENCE.matcher(topic.toString()).find());
        return new ConverterFactory.Usage(
                key.equals(KEY), match != null, hasConstantTopic, baseDirectory);
    }

    /** Omits the settings, which may be secret. */
    @Override
    public String toString() {
        return type;
    }
}
