package io.patchbay.gateway.rest;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.gateway.rest.spec.ApiCompiler;
import io.patchbay.gateway.rest.spec.CompiledApi;
import io.patchbay.gateway.rest.spec.UnknownActionException;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.Store;
import io.patchbay.spi.store.WriteOrigin;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.support.reload.DeclaredRecords;
import io.patchbay.support.reload.FileOwnership;
import io.patchbay.support.reload.FileReloader;
import io.patchbay.support.spec.Declaration;
import io.patchbay.support.spec.UnknownKeyPolicy;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;

/**
 * Loads a file with one API specification or a list of them, and applies it by the rule of {@link
 * FileOwnership}. If a new or edited specification is invalid, nothing changes. The others are not
 * checked again, so that one that has lost a file or a plug-in fails alone.
 */
final class ApiFileLoader implements FileReloader.Loader {
    private static final Logger LOG = LoggerFactory.getLogger(ApiFileLoader.class);
    private static final String AUTHOR = "file";

    private final ApiRegistry registry;
    private final ApiSpecRepository repository;
    private final Store store;
    private final FileOwnership ownership;

    /** The APIs to compile even if their records do not change. A rejected file keeps them. */
    private final Set<String> editedSecrets = ConcurrentHashMap.newKeySet();

    ApiFileLoader(ApiRegistry registry, ApiSpecRepository repository, Store store) {
        this.registry = registry;
        this.repository = repository;
        this.store = store;
        this.ownership = new FileOwnership(store, "apis");
    }

    FileOwnership ownership() {
        return ownership;
    }

    @Override
    public void load(Path file) throws IOException, InvalidJsonException {
        ownership.withdraw();
        if (FileReloader.isAbsent(file)) {
            if (!ownership.loadedKeys().isEmpty()) {
                LOG.warn(
                        "API file {} no longer exists; its APIs {} stay loaded until they are deleted through the management API",
                        file,
                        ownership.loadedKeys());
            }
            return;
        }
        var apis = new Declarations();

        var edited = new ArrayList<ConfigReader>();
        for (ConfigReader spec : readSpecs(file, MemoryPolicy.APIS.bytes())) {
            String id = spec.get("id").asString();
            if (apis.specs.put(id, spec.asMap()) != null) {
                throw spec.invalid("id", "a unique ID");
            }
            if (!registry.fileSecrets().isUnchanged(id, spec.asMap(), () -> apis.stored(id))) {
                edited.add(spec);
            }
        }
        ApiRegistry.requireRoom(
                edited.stream().mapToLong(it -> ApiCompiler.estimateBytes(it.asMap())).sum());
        for (ConfigReader spec : edited) {
            CompiledApi api = compile(spec, registry::compile);
            apis.validated.put(api.id(), api);
        }
        apis.specs.replaceAll(
                (id, spec) -> registry.fileSecrets().declare(id, spec, apis.stored(id)));
        apis.validated.keySet().stream()
                .filter(id -> Declaration.isUnresolved(apis.stored(id)))
                .forEach(editedSecrets::add);
        try {
            ownership.declare(String.valueOf(file.getFileName()), apis);
        } finally {
            apis.validated.clear();
        }

        registry.refresh(editedSecrets);
        editedSecrets.clear();
    }

    /** The APIs of one version of the file, by ID. */
    private final class Declarations implements DeclaredRecords {
        private final Map<String, CompiledApi> validated = new ConcurrentHashMap<>();
        private final Map<String, Map<String, Object>> specs = new LinkedHashMap<>();

        @Override
        public Map<String, Object> declarations() {
            return Collections.unmodifiableMap(specs);
        }

        @Override
        public @Nullable Object stored(String id) {
            return repository.get(id).map(ApiSpecRepository.SpecRevision::spec).orElse(null);
        }

        @Override
        public Set<String> corruptKeys() {
            return repository.corruptIds();
        }

        @Override
        public String describe(String id) {
            return "API " + id;
        }

        @Override
        public void commit(Set<String> writes, Set<String> removals, List<Change> bookkeeping) {
            List<CompiledApi> written =
                    specs.keySet().stream().filter(writes::contains).map(this::compiled).toList();
            registry.refresh(); // at startup, the stored APIs are not compiled yet
            registry.checkConflicts(written, List.copyOf(removals));
            var changes = new ArrayList<>(bookkeeping);
            for (CompiledApi api : written) {
                Map<String, Object> spec = Objects.requireNonNull(specs.get(api.id()));
                repository.addRevision(api.id(), spec, AUTHOR, changes);
                ApiManagementProcedures.logWarnings(api);
            }
            removals.forEach(id -> changes.add(Change.remove(ApiSpecRepository.CURRENT_MAP, id)));
            store.commit(changes, WriteOrigin.FILE).toCompletableFuture().join();
            validated.clear();
            registry.refresh();
        }

        private CompiledApi compiled(String id) {
            CompiledApi api = validated.get(id);
            return api != null
                    ? api
                    : registry.compile(
                            Objects.requireNonNull(specs.get(id)), UnknownKeyPolicy.WARN);
        }
    }

    static List<ConfigReader> readSpecs(Path file, long maxBytes)
            throws IOException, InvalidJsonException {
        ConfigReader document = ConfigReader.of("", Json.read(Files.readAllBytes(file), maxBytes));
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
