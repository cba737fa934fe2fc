package io.patchbay.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.store.Change;
import io.patchbay.api.store.RecordMap;
import io.patchbay.api.store.Store;
import io.patchbay.api.store.WriteOrigin;
import io.patchbay.bridge.spec.BridgeFile;
import io.patchbay.bridge.spec.InvalidSpec;
import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.json.InvalidJson;
import io.patchbay.json.Json;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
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
 * Which links and mappings there are to be: those of the configuration, and those that were made by
 * calls, which are in the store. Until the store is there, those count that it had the last time:
 * no client can publish before its events are collected. Any thread.
 */
final class Specs {
    static final String LINKS = "bridge.links";
    static final String MAPPINGS = "bridge.mappings";

    /** Whether a mapping is paused, whatever its specification says. */
    static final String PAUSED = "bridge.paused";

    private static final String ORIGIN = "bridge.origin";
    private static final Logger LOG = LoggerFactory.getLogger(Specs.class);

    private final Path memory;
    private final Map<String, LinkSpec> configuredLinks = new TreeMap<>();
    private final Map<String, MappingSpec> configuredMappings = new TreeMap<>();
    private Map<String, LinkSpec> links = new TreeMap<>();
    private Map<String, MappingSpec> mappings = new TreeMap<>();
    private Map<String, Object> paused = Map.of();
    private volatile String origin = Long.toHexString(ThreadLocalRandom.current().nextLong());

    /**
     * @param folder has a file that remembers what the store had
     */
    Specs(Path folder) {
        this.memory = folder.resolve("specifications.json");
        try {
            OwnerOnly.createFolder(folder);
            if (Files.exists(memory)
                    && Json.read(Files.readAllBytes(memory)) instanceof Map<?, ?> m) {
                origin = String.valueOf(m.get(ORIGIN));
                links = links(object(m.get(LINKS)));
                mappings = mappings(object(m.get(MAPPINGS)));
                paused = object(m.get(PAUSED));
            }
        } catch (IOException | InvalidJson | RuntimeException e) {
            LOG.warn("{} cannot be read; mappings begin when the store is there", memory, e);
        }
    }

    /** What files say. It counts before what is in the store. */
    synchronized void configure(Collection<LinkSpec> more, BridgeFile file) {
        configuredLinks.clear();
        configuredMappings.clear();
        more.forEach(link -> configuredLinks.put(link.name(), link));
        file.links().forEach(link -> configuredLinks.put(link.name(), link));
        file.mappings().forEach(mapping -> configuredMappings.put(mapping.name(), mapping));
    }

    /** Reads all that is in the store. */
    void read(Store store) {
        var json = new LinkedHashMap<String, Object>();
        json.put(LINKS, objects(store.map(LINKS)));
        json.put(MAPPINGS, objects(store.map(MAPPINGS)));
        json.put(PAUSED, objects(store.map(PAUSED)));
        Optional<byte[]> known = store.map(ORIGIN).get(ORIGIN);
        synchronized (this) {
            if (known.isPresent()) {
                origin = new String(known.get(), UTF_8);
            }
            json.put(ORIGIN, origin);
            links = links(object(json.get(LINKS)));
            mappings = mappings(object(json.get(MAPPINGS)));
            paused = object(json.get(PAUSED));
            remember(json);
        }
        if (known.isEmpty()) {
            byte[] made = origin().getBytes(UTF_8);
            store.commit(List.of(Change.put(ORIGIN, ORIGIN, made)), WriteOrigin.GENERATED);
        }
    }

    private static Map<String, Object> objects(RecordMap records) {
        var objects = new LinkedHashMap<String, Object>();
        records.forEach(
                "",
                (name, value) -> {
                    try {
                        objects.put(name, Json.read(value));
                    } catch (InvalidJson e) {
                        LOG.error("{} in {} is left out", name, records.name(), e);
                    }
                });
        return objects;
    }

    private void remember(Map<String, Object> json) {
        try {
            Path written = memory.resolveSibling(memory.getFileName() + ".new");
            OwnerOnly.write(written, Json.write(json));
            Files.move(written, memory, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            LOG.warn("{} cannot be written", memory, e);
        }
    }

    private static Map<String, LinkSpec> links(Map<?, ?> json) {
        var read = new TreeMap<String, LinkSpec>();
        json.forEach(
                (name, value) -> {
                    try {
                        read.put(String.valueOf(name), LinkSpec.read(object(value)));
                    } catch (InvalidSpec e) {
                        LOG.error("Link {} is left out: {}", name, e.getMessage());
                    }
                });
        return read;
    }

    private static Map<String, MappingSpec> mappings(Map<?, ?> json) {
        var read = new TreeMap<String, MappingSpec>();
        json.forEach(
                (name, value) -> {
                    try {
                        read.put(String.valueOf(name), MappingSpec.read(object(value)));
                    } catch (InvalidSpec e) {
                        LOG.error("Mapping {} is left out: {}", name, e.getMessage());
                    }
                });
        return read;
    }

    private static Map<String, Object> object(@Nullable Object json) {
        var object = new LinkedHashMap<String, Object>();
        if (json instanceof Map<?, ?> map) {
            map.forEach((key, value) -> object.put(String.valueOf(key), value));
        }
        return object;
    }

    /** Another one once the store is there, if this node is new in a cluster. */
    String origin() {
        return origin;
    }

    synchronized Collection<LinkSpec> links() {
        var all = new TreeMap<>(links);
        all.putAll(configuredLinks);
        return new ArrayList<>(all.values());
    }

    synchronized Collection<MappingSpec> mappings() {
        var all = new TreeMap<>(mappings);
        all.putAll(configuredMappings);
        return all.values().stream().map(this::steered).toList();
    }

    private MappingSpec steered(MappingSpec spec) {
        return paused.get(spec.name()) instanceof Boolean isPaused
                ? spec.withPaused(isPaused)
                : spec;
    }

    /** Whether a file says it, so that calls cannot change it. */
    synchronized boolean isConfigured(String map, String name) {
        return map.equals(LINKS)
                ? configuredLinks.containsKey(name)
                : configuredMappings.containsKey(name);
    }

    static CompletionStage<Void> put(
            Store store, String map, String name, Map<String, Object> json) {
        return store.commit(List.of(Change.put(map, name, Json.write(json))));
    }

    static CompletionStage<Void> remove(Store store, String map, String name) {
        return store.commit(
                map.equals(MAPPINGS)
                        ? List.of(Change.remove(map, name), Change.remove(PAUSED, name))
                        : List.of(Change.remove(map, name)));
    }

    static CompletionStage<Void> pause(Store store, String name, boolean isPaused) {
        return store.commit(List.of(Change.put(PAUSED, name, Json.write(isPaused))));
    }
}
