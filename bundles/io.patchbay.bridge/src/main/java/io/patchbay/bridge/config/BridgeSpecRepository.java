package io.patchbay.bridge.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.store.Change;
import io.patchbay.api.store.RecordMap;
import io.patchbay.api.store.Store;
import io.patchbay.api.store.WriteOrigin;
import io.patchbay.bridge.spec.BridgeFile;
import io.patchbay.bridge.spec.InvalidSpecException;
import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.support.io.PrivateFiles;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Merges the link and mapping specifications from the configuration with those created through the
 * management API, which are in the store.
 *
 * <p>A cached copy is used until the store is available, so that mappings are running before any
 * client can publish. Thread-safe.
 */
public final class BridgeSpecRepository {
    public static final String LINKS = "bridge.links";
    public static final String MAPPINGS = "bridge.mappings";

    /** The store map of paused flags, which override the specifications. */
    static final String PAUSED = "bridge.paused";

    private static final String ORIGIN = "bridge.origin";
    private static final Logger LOG = LoggerFactory.getLogger(BridgeSpecRepository.class);

    private final Path cacheFile;
    private final Map<String, LinkSpec> configuredLinks = new TreeMap<>();
    private final Map<String, MappingSpec> configuredMappings = new TreeMap<>();
    private Map<String, LinkSpec> storedLinks = new TreeMap<>();
    private Map<String, MappingSpec> storedMappings = new TreeMap<>();
    private Map<String, Object> paused = Map.of();
    private volatile String origin = Long.toHexString(ThreadLocalRandom.current().nextLong());

    /**
     * Loads the cached specifications.
     *
     * @param directory the directory of the cache file
     */
    public BridgeSpecRepository(Path directory) {
        this.cacheFile = directory.resolve("specifications.json");
        try {
            PrivateFiles.createDirectories(directory);
            if (Files.exists(cacheFile)
                    && Json.read(Files.readAllBytes(cacheFile)) instanceof Map<?, ?> m) {
                origin = String.valueOf(m.get(ORIGIN));
                storedLinks = parseLinks(toStringMap(m.get(LINKS)));
                storedMappings = parseMappings(toStringMap(m.get(MAPPINGS)));
                paused = toStringMap(m.get(PAUSED));
            }
        } catch (IOException | InvalidJsonException | RuntimeException e) {
            LOG.warn(
                    "Failed to read specification cache {}; stored mappings will start"
                            + " when the store is available",
                    cacheFile,
                    e);
        }
    }

    /** Sets the specifications from configuration files, which take precedence over stored ones. */
    public synchronized void configure(Collection<LinkSpec> propertyLinks, BridgeFile file) {
        configuredLinks.clear();
        configuredMappings.clear();
        propertyLinks.forEach(link -> configuredLinks.put(link.name(), link));
        file.links().forEach(link -> configuredLinks.put(link.name(), link));
        file.mappings().forEach(mapping -> configuredMappings.put(mapping.name(), mapping));
    }

    /** Loads all stored specifications and updates the cache file. */
    public void load(Store store) {
        var json = new LinkedHashMap<String, Object>();
        json.put(LINKS, readAll(store.map(LINKS)));
        json.put(MAPPINGS, readAll(store.map(MAPPINGS)));
        json.put(PAUSED, readAll(store.map(PAUSED)));
        Optional<byte[]> storedOrigin = store.map(ORIGIN).get(ORIGIN);
        synchronized (this) {
            if (storedOrigin.isPresent()) {
                origin = new String(storedOrigin.get(), UTF_8);
            }
            json.put(ORIGIN, origin);
            storedLinks = parseLinks(toStringMap(json.get(LINKS)));
            storedMappings = parseMappings(toStringMap(json.get(MAPPINGS)));
            paused = toStringMap(json.get(PAUSED));
            writeCache(json);
        }
        if (storedOrigin.isEmpty()) {
            byte[] generatedOrigin = origin().getBytes(UTF_8);
            store.commit(
                    List.of(Change.put(ORIGIN, ORIGIN, generatedOrigin)), WriteOrigin.GENERATED);
        }
    }

    private static Map<String, Object> readAll(RecordMap records) {
        var objects = new LinkedHashMap<String, Object>();
        records.forEach(
                "",
                (name, value) -> {
                    try {
                        objects.put(name, Json.read(value));
                    } catch (InvalidJsonException e) {
                        LOG.error(
                                "Ignoring record {} in store map {}: invalid JSON",
                                name,
                                records.name(),
                                e);
                    }
                });
        return objects;
    }

    private void writeCache(Map<String, Object> json) {
        try {
            PrivateFiles.writeAtomically(cacheFile, Json.write(json));
        } catch (IOException e) {
            LOG.warn("Failed to write specification cache {}", cacheFile, e);
        }
    }

    private static Map<String, LinkSpec> parseLinks(Map<?, ?> json) {
        var parsed = new TreeMap<String, LinkSpec>();
        json.forEach(
                (name, value) -> {
                    try {
                        parsed.put(String.valueOf(name), LinkSpec.read(toStringMap(value)));
                    } catch (InvalidSpecException e) {
                        LOG.error("Ignoring invalid link {}: {}", name, e.getMessage());
                    }
                });
        return parsed;
    }

    private static Map<String, MappingSpec> parseMappings(Map<?, ?> json) {
        var parsed = new TreeMap<String, MappingSpec>();
        json.forEach(
                (name, value) -> {
                    try {
                        parsed.put(String.valueOf(name), MappingSpec.read(toStringMap(value)));
                    } catch (InvalidSpecException e) {
                        LOG.error("Ignoring invalid mapping {}: {}", name, e.getMessage());
                    }
                });
        return parsed;
    }

    private static Map<String, Object> toStringMap(@Nullable Object json) {
        var object = new LinkedHashMap<String, Object>();
        if (json instanceof Map<?, ?> map) {
            map.forEach((key, value) -> object.put(String.valueOf(key), value));
        }
        return object;
    }

    /**
     * Returns the cluster ID for loop detection. On a new node it changes when the store becomes
     * available.
     */
    public String origin() {
        return origin;
    }

    public synchronized Collection<LinkSpec> links() {
        var merged = new TreeMap<>(storedLinks);
        merged.putAll(configuredLinks);
        return new ArrayList<>(merged.values());
    }

    public synchronized Collection<MappingSpec> mappings() {
        var merged = new TreeMap<>(storedMappings);
        merged.putAll(configuredMappings);
        return merged.values().stream().map(this::applyPauseOverride).toList();
    }

    private MappingSpec applyPauseOverride(MappingSpec spec) {
        return paused.get(spec.name()) instanceof Boolean isPaused
                ? spec.withPaused(isPaused)
                : spec;
    }

    /**
     * Returns whether a configuration file defines the entry, which makes it read-only for the
     * management API.
     */
    public synchronized boolean isConfigured(String map, String name) {
        return map.equals(LINKS)
                ? configuredLinks.containsKey(name)
                : configuredMappings.containsKey(name);
    }

    public static CompletionStage<Void> put(
            Store store, String map, String name, Map<String, Object> json) {
        return store.commit(List.of(Change.put(map, name, Json.write(json))));
    }

    public static CompletionStage<Void> remove(Store store, String map, String name) {
        return store.commit(
                map.equals(MAPPINGS)
                        ? List.of(Change.remove(map, name), Change.remove(PAUSED, name))
                        : List.of(Change.remove(map, name)));
    }

    public static CompletionStage<Void> pause(Store store, String name, boolean isPaused) {
        return store.commit(List.of(Change.put(PAUSED, name, Json.write(isPaused))));
    }
}
