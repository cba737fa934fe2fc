package io.patchbay.gateway.rest;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.gateway.rest.spec.CompiledApi;
import io.patchbay.gateway.rest.spec.UnknownActionException;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.Store;
import io.patchbay.spi.store.WriteOrigin;
import io.patchbay.support.reload.FileManifests;
import io.patchbay.support.reload.FileOwnership;
import io.patchbay.support.reload.FileReloader;
import io.patchbay.support.spec.UnknownKeyPolicy;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * Loads a file with one API specification or a list of them, and applies the edits that {@link
 * FileOwnership} selects. If any specification is invalid, nothing changes.
 */
final class ApiFileLoader implements FileReloader.Loader {
    private static final Logger LOG = LoggerFactory.getLogger(ApiFileLoader.class);
    private static final String AUTHOR = "file";

    private final ApiRegistry registry;
    private final ApiSpecRepository repository;
    private final FileOwnership ownership;
    private List<String> loadedIds = List.of();

    ApiFileLoader(ApiRegistry registry, ApiSpecRepository repository, Store store) {
        this.registry = registry;
        this.repository = repository;
        this.ownership =
                new FileOwnership(
                        store,
                        "apis",
                        "local.gateway.file",
                        changes -> store.commit(changes, WriteOrigin.FILE));
    }

    FileOwnership ownership() {
        return ownership;
    }

    @Override
    public void load(Path file) throws IOException, InvalidJsonException {
        if (Files.notExists(file)) {
            if (!loadedIds.isEmpty()) {
                LOG.warn(
                        "API file {} no longer exists; its APIs {} stay loaded until they are deleted through the management API",
                        file,
                        loadedIds);
            }
            ownership.withdraw();
            return;
        }
        List<ConfigReader> specs = readSpecs(file);
        var apis = new LinkedHashMap<String, Declaration>();
        var digests = new LinkedHashMap<String, byte[]>();
        for (ConfigReader spec : specs) {
            CompiledApi api = compile(spec, registry::compile);
            if (apis.put(api.id(), new Declaration(api, spec.asMap())) != null) {
                throw spec.invalid("id", "a unique ID");
            }
            digests.put(api.id(), FileManifests.digest(spec.asMap()));
        }
        boolean isFirstLoad = ownership.isFirstLoad();
        FileOwnership.Plan plan =
                ownership.plan(
                        digests, id -> isFirstLoad && isChangedByApi(id), FileOwnership.Veto.NONE);
        apply(plan, apis);
        loadedIds = List.copyOf(apis.keySet());
        List<String> overridden =
                apis.values().stream()
                        .filter(each -> !isStored(each))
                        .map(each -> each.api.id())
                        .toList();
        if (!overridden.isEmpty()) {
            LOG.warn("APIs {} differ from their declaration in {}", overridden, file);
        }
    }

    private record Declaration(CompiledApi api, Map<String, Object> spec) {}

    private void apply(FileOwnership.Plan plan, Map<String, Declaration> apis) {
        var changes = new ArrayList<Change>();
        var written = new ArrayList<CompiledApi>();
        apis.forEach(
                (id, declared) -> {
                    boolean isDue =
                            plan.writes().contains(id) || repository.corruptIds().contains(id);
                    if (isDue && !isStored(declared)) {
                        written.add(declared.api);
                        repository.addRevision(id, declared.spec, AUTHOR, changes);
                    }
                });
        // An API that was replaced through the management API is no longer the file's.
        List<String> removed = plan.removals().stream().filter(id -> !isChangedByApi(id)).toList();
        removed.forEach(id -> changes.add(Change.remove(ApiSpecRepository.CURRENT_MAP, id)));
        registry.checkConflicts(written, removed);
        written.forEach(ApiManagementProcedures::logWarnings);
        ownership.commit(plan, changes);
        if (!changes.isEmpty()) {
            registry.refresh(false);
        }
    }

    private boolean isStored(Declaration declared) {
        return repository
                .get(declared.api.id())
                .filter(stored -> stored.spec().equals(declared.spec))
                .isPresent();
    }

    /** Returns whether the API was deleted, or last loaded through the management API. */
    private boolean isChangedByApi(String id) {
        return repository
                .get(id)
                .map(stored -> !stored.author().equals(AUTHOR))
                .orElseGet(() -> !repository.history(id).isEmpty());
    }

    static List<ConfigReader> readSpecs(Path file) throws IOException, InvalidJsonException {
        ConfigReader document = ConfigReader.of("", Json.read(Files.readAllBytes(file)));
        return document.value() instanceof Map
                ? List.of(document)
                : document.items("an API or an array of APIs");
    }

    static CompiledApi compile(
            ConfigReader spec,
            BiFunction<Map<String, Object>, UnknownKeyPolicy, CompiledApi> compiler) {
        try {
            return compiler.apply(spec.asMap(), UnknownKeyPolicy.REJECT);
        } catch (ConfigException e) {
            String message = "API " + spec.getString("id", spec.path()) + ": " + e.getMessage();
            throw e instanceof UnknownActionException
                    ? new UnknownActionException(message, e.path())
                    : new ConfigException(message);
        }
    }
}
