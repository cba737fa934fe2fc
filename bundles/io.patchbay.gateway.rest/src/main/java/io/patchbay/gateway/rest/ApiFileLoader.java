package io.patchbay.gateway.rest;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.store.WriteOrigin;
import io.patchbay.gateway.rest.spec.CompiledApi;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.support.reload.FileReloader;
import io.patchbay.support.spec.UnknownKeyPolicy;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Loads a file with one API specification or a list of them. If any is invalid, none is stored.
 * APIs removed from the file stay loaded.
 */
final class ApiFileLoader implements FileReloader.Loader {
    private static final Logger LOG = LoggerFactory.getLogger(ApiFileLoader.class);

    private final ApiRegistry registry;
    private final ApiSpecRepository repository;
    private final ApiManagementProcedures procedures;
    private List<String> loadedIds = List.of();

    ApiFileLoader(
            ApiRegistry registry,
            ApiSpecRepository repository,
            ApiManagementProcedures procedures) {
        this.registry = registry;
        this.repository = repository;
        this.procedures = procedures;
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
            return;
        }
        ConfigReader document = ConfigReader.of("", Json.read(Files.readAllBytes(file)));
        List<ConfigReader> specs =
                document.value() instanceof Map
                        ? List.of(document)
                        : document.items("an API or an array of APIs");
        var apis = new ArrayList<CompiledApi>();
        for (ConfigReader spec : specs) {
            CompiledApi api = compile(spec);
            if (apis.stream().anyMatch(other -> other.id().equals(api.id()))) {
                throw spec.invalid("id", "a unique ID");
            }
            apis.add(api);
        }
        registry.checkConflicts(apis);
        for (int i = 0; i < apis.size(); i++) {
            CompiledApi api = apis.get(i);
            Map<String, Object> spec = specs.get(i).asMap();
            // A restart must not create a new revision.
            if (repository.get(api.id()).filter(stored -> stored.spec().equals(spec)).isEmpty()) {
                procedures.store(api, spec, "file", WriteOrigin.FILE).toCompletableFuture().join();
            }
        }
        loadedIds = apis.stream().map(CompiledApi::id).toList();
    }

    private CompiledApi compile(ConfigReader spec) {
        try {
            return registry.compile(spec.asMap(), UnknownKeyPolicy.REJECT);
        } catch (ConfigException e) {
            throw new ConfigException(
                    "API " + spec.getString("id", spec.path()) + ": " + e.getMessage());
        }
    }
}
