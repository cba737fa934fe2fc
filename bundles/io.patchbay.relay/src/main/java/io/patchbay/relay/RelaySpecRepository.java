package io.patchbay.relay;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.store.Change;
import io.patchbay.api.store.Store;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.relay.spec.RelaySpec;
import io.patchbay.relay.spec.RelaySpecReader;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/**
 * Merges the relay specifications from the configuration with those created through the management
 * API, which are replicated to all nodes. Thread-safe.
 */
final class RelaySpecRepository {
    static final String MAP = "relays";

    private static final Logger LOG = LoggerFactory.getLogger(RelaySpecRepository.class);

    private final RelaySpecReader reader;
    private final Store store;
    private volatile Map<String, RelaySpec> configured = Map.of();

    RelaySpecRepository(RelaySpecReader reader, Store store) {
        this.reader = reader;
        this.store = store;
    }

    /** Sets the configured specifications, which take precedence over stored ones. */
    void configure(List<Map<String, Object>> relays) {
        var parsed = new TreeMap<String, RelaySpec>();
        for (Map<String, Object> json : relays) {
            try {
                RelaySpec spec = reader.read(json);
                parsed.put(spec.name(), spec);
            } catch (ConfigException e) {
                LOG.error(
                        "{}: ignoring invalid relay bridge.{}: {}",
                        RelayComponent.FILE,
                        json.get("name"),
                        e.getMessage());
            }
        }
        configured = parsed;
    }

    boolean isConfigured(String name) {
        return configured.containsKey(name);
    }

    Map<String, RelaySpec> all() {
        var merged = new TreeMap<String, RelaySpec>();
        store.map(MAP)
                .forEach(
                        "",
                        (name, value) -> {
                            try {
                                merged.put(name, reader.read(toStringMap(Json.read(value))));
                            } catch (InvalidJsonException | ConfigException e) {
                                LOG.error(
                                        "Ignoring invalid stored relay {}: {}",
                                        name,
                                        e.getMessage());
                            }
                        });
        merged.putAll(configured);
        return merged;
    }

    Optional<RelaySpec> find(String name) {
        return Optional.ofNullable(all().get(name));
    }

    /**
     * Parses a specification.
     *
     * @throws ConfigException if a field is invalid
     */
    RelaySpec read(Map<String, Object> json) {
        return reader.read(json);
    }

    CompletionStage<Void> put(RelaySpec spec) {
        return store.commit(List.of(Change.put(MAP, spec.name(), Json.write(spec.json()))));
    }

    CompletionStage<Void> remove(String name) {
        return store.commit(List.of(Change.remove(MAP, name)));
    }

    private static Map<String, Object> toStringMap(@Nullable Object json) {
        var object = new LinkedHashMap<String, Object>();
        if (json instanceof Map<?, ?> map) {
            map.forEach((key, value) -> object.put(String.valueOf(key), value));
        }
        return object;
    }
}
