package io.patchbay.bridge.config;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.json.JsonValues;
import io.patchbay.support.spec.Quarantine;
import io.patchbay.support.spec.SpecRepository;
import io.patchbay.support.spec.UnknownKeyPolicy;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The last readable outline of each mapping. An outline is the part of a specification that a node
 * needs to queue events and keep dead letters, and has no secrets. It replaces a specification that
 * cannot be loaded. Not thread-safe.
 */
final class MappingOutlines {
    private static final List<String> SETTINGS =
            List.of("link", "delivery", "queue", "dead_letters");

    private final Map<String, MappingSpec> outlines = new HashMap<>();

    /** Restores the result of {@link #toJson}. */
    void restore(Map<String, Object> json) {
        json.forEach(this::update);
    }

    Map<String, Object> toJson() {
        var json = new HashMap<String, Object>();
        outlines.forEach((name, outline) -> json.put(name, outline.json()));
        return json;
    }

    Optional<MappingSpec> find(String name) {
        return Optional.ofNullable(outlines.get(name));
    }

    /** Forgets the mappings that have been deleted. */
    void retainDeclared(SpecRepository<MappingSpec> mappings) {
        Set<String> valid = mappings.all().keySet();
        Set<String> invalid = mappings.errors().keySet();
        outlines.keySet().removeIf(name -> !valid.contains(name) && !invalid.contains(name));
    }

    void update(SpecRepository<MappingSpec> mappings) {
        mappings.all().forEach((name, spec) -> update(name, spec.json()));
        mappings.errors()
                .keySet()
                .forEach(name -> update(name, mappings.storedDocuments().get(name)));
    }

    /** Takes the readable parts of a document, and keeps the previous values of the others. */
    private void update(String name, @Nullable Object document) {
        Map<String, Object> json = JsonValues.toMap(document);
        Map<String, Object> previous =
                find(name).map(MappingSpec::json).orElse(Map.of("link", "unknown"));
        Stream.of(json, previous)
                .flatMap(settings -> read(name, json, settings).stream())
                .findFirst()
                .ifPresent(outline -> outlines.put(name, outline));
    }

    /** Combines the realm and topic of one document with the settings of another. */
    private static Optional<MappingSpec> read(
            String name, Map<String, Object> document, Map<String, Object> settings) {
        var json = new HashMap<>(settings);
        json.keySet().retainAll(SETTINGS);
        json.put("name", name);
        if (document.get("match") instanceof Map<?, ?> match) {
            json.put("match", match);
            json.put("action", Map.of());
        } else if (JsonValues.toMap(document.get("action")).get("realm") instanceof String realm) {
            json.put("from", Map.of());
            json.put("action", Map.of("realm", realm));
        }
        try {
            ConfigReader reader = ConfigReader.of("mapping " + name, json);
            return Optional.of(
                    Quarantine.attempt(() -> MappingSpec.read(reader, UnknownKeyPolicy.WARN)));
        } catch (ConfigException e) {
            return Optional.empty();
        }
    }
}
