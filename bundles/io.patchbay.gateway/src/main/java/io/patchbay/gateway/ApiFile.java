package io.patchbay.gateway;

import io.patchbay.api.config.FileWatch;
import io.patchbay.api.store.WriteOrigin;
import io.patchbay.gateway.spec.Api;
import io.patchbay.gateway.spec.InvalidSpec;
import io.patchbay.json.InvalidJson;
import io.patchbay.json.Json;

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
 * The file with specifications, one or a list of them: loaded at start and when it changes. What it
 * says no more stays loaded. One thread.
 */
final class ApiFile {
    private static final Logger LOG = LoggerFactory.getLogger(ApiFile.class);
    private static final String AUTHOR = "file";

    private final Path file;
    private final FileWatch watch;
    private final Apis apis;
    private final ApiRecords records;
    private final ApiProcedures procedures;

    ApiFile(Path file, Apis apis, ApiRecords records, ApiProcedures procedures) {
        this.file = file;
        this.watch = new FileWatch(file);
        this.apis = apis;
        this.records = records;
        this.procedures = procedures;
    }

    /** Looks whether it has changed. */
    void look() {
        try {
            if (watch.hasChanged() && Files.exists(file)) {
                loadAll(Json.read(Files.readAllBytes(file)));
            }
        } catch (IOException | InvalidJson e) {
            LOG.error("{}: {}", file.getFileName(), e.getMessage());
        }
    }

    private void loadAll(@Nullable Object document) {
        List<?> specs = document instanceof List<?> list ? list : Arrays.asList(document);
        for (Object spec : specs) {
            try {
                load(spec instanceof Map<?, ?> map ? map : Map.of());
            } catch (InvalidSpec e) {
                LOG.error("{}: {}", file.getFileName(), e.getMessage());
            }
        }
    }

    /** A start loads what is there already only if it is something else. */
    private void load(Map<?, ?> members) throws InvalidSpec {
        var spec = new LinkedHashMap<String, Object>();
        members.forEach((name, value) -> spec.put(String.valueOf(name), value));
        Api api = apis.check(spec);
        boolean isThere =
                records.get(api.id()).filter(loaded -> loaded.spec().equals(spec)).isPresent();
        if (!isThere) {
            procedures
                    .store(api, spec, AUTHOR, WriteOrigin.FILE)
                    .whenComplete(
                            (loaded, failure) -> {
                                if (failure != null) {
                                    LOG.error("API {} could not be stored", api.id(), failure);
                                }
                            });
        }
    }
}
