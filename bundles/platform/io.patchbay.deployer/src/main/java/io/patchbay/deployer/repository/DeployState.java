package io.patchbay.deployer.repository;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.support.disk.PrivateFiles;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/** The deployment history that survives a restart. Not thread-safe. */
final class DeployState {
    private static final Logger LOG = LoggerFactory.getLogger(DeployState.class);

    /** The checksum of the content that last started successfully, by file name. */
    final Map<String, String> lastGood = new TreeMap<>();

    /** The checksum of the jar that the running one replaced, by symbolic name. */
    final Map<String, String> previous = new TreeMap<>();

    /** The rejection reason of each jar that is not retried at startup, by {@link BundleJar#id}. */
    final Map<String, String> quarantined = new TreeMap<>();

    /** The rejection reason of each jar that would break a dependent, by {@link BundleJar#id}. */
    final Map<String, String> postponed = new TreeMap<>();

    private final Map<String, Map<String, String>> sections =
            Map.of(
                    "last_good",
                    lastGood,
                    "previous",
                    previous,
                    "quarantined",
                    quarantined,
                    "postponed",
                    postponed);
    private final Path file;
    private byte[] saved;

    DeployState(Path file) {
        this.file = file;
        if (Files.exists(file)) {
            load();
        }
        saved = Json.canonical(sections);
    }

    private void load() {
        try {
            ConfigReader state =
                    ConfigReader.of(file.toString(), Json.read(Files.readAllBytes(file)));
            for (var section : sections.entrySet()) {
                Map<String, Object> values = state.get(section.getKey()).asMap();
                values.forEach((key, value) -> section.getValue().put(key, String.valueOf(value)));
            }
        } catch (IOException | InvalidJsonException | ConfigException e) {
            LOG.error("Failed to read {}; earlier bundle versions cannot be restored", file, e);
        }
    }

    /** Writes the state if it has changed, and returns whether the file is up to date. */
    boolean save() {
        byte[] current = Json.canonical(sections);
        try {
            if (!Arrays.equals(current, saved)) {
                PrivateFiles.writeAtomically(file, current);
                saved = current;
            }
            return true;
        } catch (IOException e) {
            LOG.error("Failed to write {}; a restart may restore an older bundle version", file, e);
            return false;
        }
    }
}
