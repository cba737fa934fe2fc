package io.patchbay.bridge.config;

import static io.patchbay.support.reload.FileManifests.digest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.bridge.spec.BridgeSpecFile;
import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.CorruptRecordException;
import io.patchbay.spi.store.Store;
import io.patchbay.spi.store.WriteOrigin;
import io.patchbay.support.io.PrivateFiles;
import io.patchbay.support.reload.FileManifests;
import io.patchbay.support.spec.SpecRepository;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Merges the link and mapping specifications from the configuration with those created through the
 * management API, which are in the store.
 *
 * <p>A cached copy is used until the store is available, so that mappings are running before any
 * client can publish. Thread-safe.
 */
public final class BridgeSpecRepository {
    private static final String LINKS = "bridge.links";
    private static final String MAPPINGS = "bridge.mappings";

    /** The store map of paused flags, which override the specifications. */
    public static final String PAUSED = "bridge.paused";

    private static final String ORIGIN = "bridge.origin";
    private static final String LINK_KEY = "link ";
    private static final String MAPPING_KEY = "mapping ";
    private static final Logger LOG = LoggerFactory.getLogger(BridgeSpecRepository.class);

    private final Path cacheFile;
    private final SpecRepository<LinkSpec> links =
            new SpecRepository<>("link", LINKS, LinkSpec::read);
    private final SpecRepository<MappingSpec> mappings =
            new SpecRepository<>("mapping", MAPPINGS, MappingSpec::read);
    private final SpecRepository<Boolean> paused =
            new SpecRepository<>("paused flag", PAUSED, (flag, ignored) -> flag.asBoolean(false));
    private final Map<String, SpecRepository<?>> repositories =
            Map.of(LINKS, links, MAPPINGS, mappings, PAUSED, paused);
    private volatile @Nullable FileManifests manifests;

    /** The digests of the configured specifications, or null until the file has been accepted. */
    private @Nullable Map<String, byte[]> digests;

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
            if (Files.exists(cacheFile)) {
                ConfigReader cache = ConfigReader.of("", Json.read(Files.readAllBytes(cacheFile)));
                origin = cache.getString(ORIGIN);
                repositories.forEach((map, specs) -> specs.load(cache.get(map).asMap()));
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
    public synchronized void configure(Collection<LinkSpec> propertyLinks, BridgeSpecFile file) {
        var configuredLinks = new HashMap<String, LinkSpec>();
        propertyLinks.forEach(link -> configuredLinks.put(link.name(), link));
        file.links().forEach(link -> configuredLinks.put(link.name(), link));
        links.configure(configuredLinks);
        mappings.configure(
                file.mappings().stream()
                        .collect(Collectors.toMap(MappingSpec::name, spec -> spec)));
    }

    /** Sets the specifications that {@link #compareFiles} compares with those of other nodes. */
    public synchronized void declare(Collection<LinkSpec> propertyLinks, BridgeSpecFile file) {
        var declared = new TreeMap<String, byte[]>();
        Stream.concat(propertyLinks.stream(), file.links().stream())
                .forEach(link -> declared.put(LINK_KEY + link.name(), digest(link.toJson())));
        file.mappings()
                .forEach(spec -> declared.put(MAPPING_KEY + spec.name(), digest(spec.json())));
        digests = declared;
        Optional.ofNullable(manifests).ifPresent(current -> current.declare(declared));
    }

    /** Starts comparing the configuration with that of the other nodes that share the store. */
    public synchronized void attach(Store store) {
        var attached = new FileManifests(store, "bridges");
        Optional.ofNullable(digests).ifPresent(attached::declare);
        links.setDeclaringNodes(name -> attached.declaringNodes(LINK_KEY + name));
        mappings.setDeclaringNodes(name -> attached.declaringNodes(MAPPING_KEY + name));
        manifests = attached;
    }

    /** Raises or clears the alarm about files that differ between nodes. Call it periodically. */
    public void compareFiles() {
        Optional.ofNullable(manifests).ifPresent(FileManifests::poll);
    }

    public void collect(Sink sink) {
        Optional.ofNullable(manifests).ifPresent(current -> current.collect(sink));
    }

    /** Stops reporting problems. */
    public void close() {
        repositories.values().forEach(specs -> specs.quarantine().close());
    }

    /** Loads all stored specifications and updates the cache file. */
    public void load(Store store) {
        Optional<byte[]> storedOrigin = readOrigin(store);
        synchronized (this) {
            if (storedOrigin.isPresent()) {
                origin = new String(storedOrigin.get(), UTF_8);
            }
            var cache = new HashMap<String, Object>(Map.of(ORIGIN, origin));
            for (var entry : repositories.entrySet()) {
                entry.getValue().refresh(store);
                cache.put(entry.getKey(), entry.getValue().documents());
            }
            writeCache(cache);
        }
        if (storedOrigin.isEmpty()) {
            Change generated = Change.put(ORIGIN, ORIGIN, origin.getBytes(UTF_8));
            store.commit(List.of(generated), WriteOrigin.GENERATED);
        }
    }

    private static Optional<byte[]> readOrigin(Store store) {
        try {
            return store.map(ORIGIN).get(ORIGIN);
        } catch (CorruptRecordException e) {
            return Optional.empty(); // the cached ID replaces it
        }
    }

    private void writeCache(Map<String, Object> json) {
        try {
            PrivateFiles.writeAtomically(cacheFile, Json.write(json));
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("Failed to write the bridge specification cache {}", cacheFile, e);
        }
    }

    /**
     * Returns the cluster ID for loop detection. On a new node it changes when the store becomes
     * available.
     */
    public String origin() {
        return origin;
    }

    public SpecRepository<LinkSpec> linkRepository() {
        return links;
    }

    public SpecRepository<MappingSpec> mappingRepository() {
        return mappings;
    }

    public Collection<LinkSpec> links() {
        return links.all().values();
    }

    /** Returns the mappings with their stored paused flags applied. */
    public synchronized Collection<MappingSpec> mappings() {
        return mappings.all().values().stream().map(this::applyPauseOverride).toList();
    }

    public MappingSpec requireMapping(String name) {
        return applyPauseOverride(mappings.require(name));
    }

    private MappingSpec applyPauseOverride(MappingSpec spec) {
        if (paused.quarantine().names().contains(spec.name())) {
            return spec.withPaused(true);
        }
        return paused.documents().get(spec.name()) instanceof Boolean isPaused
                ? spec.withPaused(isPaused)
                : spec;
    }

    public CompletionStage<Void> pause(Store store, String name, boolean isPaused) {
        return paused.put(store, mappings.require(name).name(), isPaused);
    }
}
