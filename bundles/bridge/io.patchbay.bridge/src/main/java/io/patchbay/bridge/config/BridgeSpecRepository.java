package io.patchbay.bridge.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.CorruptRecordException;
import io.patchbay.spi.store.Store;
import io.patchbay.spi.store.WriteOrigin;
import io.patchbay.support.disk.DataOwner;
import io.patchbay.support.disk.PrivateFiles;
import io.patchbay.support.spec.Declaration;
import io.patchbay.support.spec.SpecRepository;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The link and mapping specifications in the store, which the management API and the bridge file
 * write.
 *
 * <p>A cached copy is used until the store is available, so that mappings are running before any
 * client can publish. Thread-safe.
 */
public final class BridgeSpecRepository {
    private static final String LINKS = "bridge.links";
    private static final String MAPPINGS = "bridge.mappings";

    /** The store map of paused flags, which override the specifications. */
    private static final String PAUSED = "bridge.paused";

    private static final String ORIGIN = "bridge.origin";
    private static final String OUTLINES = "outlines";
    private static final Logger LOG = LoggerFactory.getLogger(BridgeSpecRepository.class);

    private final Path cacheFile;
    private final SpecRepository<LinkSpec> links =
            new SpecRepository<>("link", LINKS, LinkSpec::read);
    private final SpecRepository<MappingSpec> mappings =
            new SpecRepository<>("mapping", MAPPINGS, MappingSpec::read, PAUSED);
    private final SpecRepository<Boolean> paused =
            new SpecRepository<>("paused flag", PAUSED, (flag, ignored) -> flag.asBoolean(false));
    private final Map<String, SpecRepository<?>> repositories =
            Map.of(LINKS, links, MAPPINGS, mappings, PAUSED, paused);
    private final DeclarationFile bridgeFile = new DeclarationFile(List.of(links, mappings));
    private final MappingOutlines outlines = new MappingOutlines();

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
                bridgeFile.restore(cache.get(DeclarationFile.KIND).asMap());
                outlines.restore(cache.get(OUTLINES).asMap());
            }
        } catch (IOException | InvalidJsonException | RuntimeException e) {
            LOG.warn(
                    "Failed to read specification cache {}; stored mappings will start"
                            + " when the store is available",
                    cacheFile,
                    e);
        }
    }

    /**
     * Sets the links and mappings of the bridge file, by {@link SpecRepository#key}. They are
     * stored by {@link #storeDeclarations}.
     */
    public void declareFile(String name, Map<String, Declaration> declarations) {
        bridgeFile.declare(name, declarations);
        anticipateDeclarations();
    }

    /** Stores the declarations again, because a new plug-in knows which settings are secret. */
    public void onPluginAdded() {
        bridgeFile.resubmit();
    }

    /** Returns whether a mapping of the bridge file is unedited, and yet not the stored one. */
    public boolean isSuperseded(MappingSpec mapping) {
        Object submitted = bridgeFile.submitted().get(mappings.key(mapping.name()));
        Map<String, Object> json = mapping.json();
        return submitted != null
                && !submitted.equals(mappings.storedDocuments().get(mapping.name()))
                && new Declaration(json, json).resolve(submitted).equals(json);
    }

    /** See {@link Store#isSettled}. */
    public boolean isSettled(Store store, String mapping) {
        return store.isSettled(MAPPINGS, mapping);
    }

    /** Changes no more records for the bridge file until it is declared again. */
    public void withdrawFile() {
        bridgeFile.withdraw();
    }

    /** Returns whether the last valid bridge file declared anything. */
    public boolean hasFileDeclarations() {
        return !bridgeFile.declared().isEmpty();
    }

    /** Writes the edits of the file to the store, or reports their plan. Blocks on the store. */
    public void storeDeclarations(Store store) {
        bridgeFile.submit(store);
    }

    /** Lets the edits of the file take effect on this node before they can be stored. */
    private void anticipateDeclarations() {
        Map<String, Object> submitted = bridgeFile.submitted();
        Map<String, Object> declared = bridgeFile.declared();
        links.setDeclarations(submitted, declared);
        mappings.setDeclarations(submitted, declared);
        synchronized (this) {
            outlines.update(mappings);
        }
    }

    /** Drops the pending plan and stops reporting problems. */
    public void close() {
        bridgeFile.close();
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
                cache.put(entry.getKey(), entry.getValue().storedDocuments());
            }
            anticipateDeclarations();
            cache.put(DeclarationFile.KIND, bridgeFile.submitted());
            outlines.retainDeclared(mappings);
            cache.put(OUTLINES, outlines.toJson());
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

    /**
     * Returns the mappings that this node must run. These include the outlines of those that it
     * cannot load, because it would otherwise acknowledge their events without queuing them.
     */
    public synchronized Collection<MappingSpec> mappingsToRun() {
        var specs = new ArrayList<MappingSpec>();
        Map<String, String> linkErrors = links.errors();
        for (MappingSpec spec : mappings()) {
            String error = linkErrors.get(spec.link());
            specs.add(
                    error == null
                            ? spec
                            : spec.withLoadError(
                                    "link " + spec.link() + " is quarantined: " + error));
        }
        mappingErrors()
                .forEach(
                        (name, error) ->
                                outlines.find(name)
                                        .ifPresent(it -> specs.add(it.withLoadError(error))));
        return specs;
    }

    /** Returns why mappings cannot be loaded, by name. */
    public Map<String, String> mappingErrors() {
        var errors = new HashMap<>(mappings.errors());
        errors.replaceAll((name, error) -> "the mapping is quarantined: " + error);
        return errors;
    }

    /** Returns the realm of a mapping, or an empty string if the mapping is unknown. */
    public String realmOf(String mapping) {
        return mappingsToRun().stream()
                .filter(spec -> spec.name().equals(mapping))
                .map(spec -> spec.dataOwner(DataOwner.Kind.QUEUE).realm())
                .findFirst()
                .orElse("");
    }

    public MappingSpec requireMapping(String name) {
        return applyPauseOverride(mappings.require(name));
    }

    private MappingSpec applyPauseOverride(MappingSpec spec) {
        if (paused.quarantine().names().contains(spec.name())) {
            return spec.withPaused(true);
        }
        return paused.storedDocuments().get(spec.name()) instanceof Boolean isPaused
                ? spec.withPaused(isPaused)
                : spec;
    }

    public CompletionStage<Void> pause(Store store, String name, boolean isPaused) {
        return paused.put(store, mappings.require(name).name(), isPaused);
    }
}
