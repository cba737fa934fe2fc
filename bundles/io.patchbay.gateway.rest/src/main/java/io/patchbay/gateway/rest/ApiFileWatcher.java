package io.patchbay.gateway.rest;

import io.patchbay.api.store.WriteOrigin;
import io.patchbay.gateway.rest.spec.Api;
import io.patchbay.gateway.rest.spec.InvalidSpecException;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.support.reload.FileWatch;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Loads a file with one API specification, or a list of them, at startup and whenever it changes.
 * APIs removed from the file stay loaded. Not thread-safe.
 */
final class ApiFileWatcher {
    private static final Logger LOG = LoggerFactory.getLogger(ApiFileWatcher.class);
    private static final String AUTHOR = "file";

    private final Path file;
    private final FileWatch watch;
    private final ApiRegistry registry;
    private final ApiSpecRepository repository;
    private final ApiProcedures procedures;

    ApiFileWatcher(
            Path file,
            ApiRegistry registry,
            ApiSpecRepository repository,
            ApiProcedures procedures) {
        this.file = file;
        this.watch = new FileWatch(file);
        this.registry = registry;
        this.repository = repository;
        this.procedures = procedures;
    }

    /** Reloads the file if it has changed. */
    void poll() {
        try {
            if (watch.hasChanged() && Files.exists(file)) {
                loadAll(Json.read(Files.readAllBytes(file)));
            }
        } catch (IOException | InvalidJsonException e) {
            LOG.error(
                    "Failed to load API specification from {}: {}",
                    file.getFileName(),
                    e.getMessage());
        }
    }

    private void loadAll(@Nullable Object document) {
        List<?> specs = document instanceof List<?> list ? list : Arrays.asList(document);
        for (Object spec : specs) {
            try {
                load(spec instanceof Map<?, ?> map ? map : Map.of());
            } catch (InvalidSpecException e) {
                LOG.error(
                        "Failed to load API specification from {}: {}",
                        file.getFileName(),
                        e.getMessage());
            }
        }
    }

    /**
     * Stores a specification unless it equals the current revision, so that a restart creates no
     * new revision.
     */
    private void load(Map<?, ?> fields) throws InvalidSpecException {
        var spec = new LinkedHashMap<String, Object>();
        fields.forEach((name, value) -> spec.put(String.valueOf(name), value));
        Api api = registry.validate(spec);
        boolean isUnchanged =
                repository
                        .get(api.id())
                        .filter(revision -> revision.spec().equals(spec))
                        .isPresent();
        if (!isUnchanged) {
            procedures
                    .store(api, spec, AUTHOR, WriteOrigin.FILE)
                    .whenComplete(
                            (revision, failure) -> {
                                if (failure != null) {
                                    LOG.error("Failed to store API {}", api.id(), failure);
                                }
                            });
        }
    }
}
