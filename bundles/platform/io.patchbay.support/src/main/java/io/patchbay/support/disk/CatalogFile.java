package io.patchbay.support.disk;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.support.crypto.Hashes;
import io.patchbay.support.disk.Purges.Purge;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Loads and saves the entries and purges of a {@link DataCatalog}, and the facts of its {@link
 * CopyLifecycle}. The first line of the file is a checksum, and each other line is a JSON object.
 * Guarded by the lock of the catalog. Blocks on the disk.
 */
final class CatalogFile {
    private static final Logger LOG = LoggerFactory.getLogger(DataCatalog.class);
    private static final long SAVE_INTERVAL_MILLIS = Duration.ofMinutes(10).toMillis();

    private final Path file;
    private final Map<String, CatalogEntry> entries;
    private final Purges purges;
    private final CopyLifecycle lifecycle;

    private boolean isChanged;
    private boolean hasSaveFailed;

    /** How far the grace periods have advanced since the file was written. */
    private long unsavedMillis;

    CatalogFile(
            Path file, Map<String, CatalogEntry> entries, Purges purges, CopyLifecycle lifecycle) {
        this.file = file;
        this.entries = entries;
        this.purges = purges;
        this.lifecycle = lifecycle;
    }

    /** Makes the next {@link #save} write the file. */
    void markChanged() {
        isChanged = true;
    }

    /** Reports that the grace periods have advanced, which is saved only at intervals. */
    void onGracePeriodsAdvanced(long millis) {
        unsavedMillis += millis;
        isChanged |= unsavedMillis >= SAVE_INTERVAL_MILLIS;
    }

    /** See {@link DataCatalog#mayListData}. */
    static boolean mayListData(Path file) {
        try {
            return !Files.notExists(file)
                    && readLines(file).stream().anyMatch(json -> json.has("id"));
        } catch (IOException | InvalidJsonException | RuntimeException e) {
            return true;
        }
    }

    /** Fills the entries, the purges and the lifecycle from the file, as far as it is intact. */
    void load() {
        if (Files.notExists(file)) {
            return;
        }
        try {
            readLines(file).forEach(this::load);
        } catch (IOException | InvalidJsonException | RuntimeException e) {
            LOG.warn(
                    "Failed to read {}: {}; rebuilding it from the directories",
                    file,
                    e.toString());
            isChanged = true;
        }
    }

    private static List<ConfigReader> readLines(Path file)
            throws IOException, InvalidJsonException {
        String[] lines = Files.readString(file).split("\n", 2);
        if (lines.length < 2 || !lines[0].equals(checksum(lines[1]))) {
            throw new IOException("the checksum does not match");
        }
        var objects = new ArrayList<ConfigReader>();
        for (String line : lines[1].lines().toList()) {
            objects.add(ConfigReader.of("", Json.read(line.getBytes(StandardCharsets.UTF_8))));
        }
        return objects;
    }

    private void load(ConfigReader json) {
        if (json.has("purge")) {
            purges.learn(json.getString("key"), Purge.parse(json.getString("purge")));
            return;
        }
        if (json.has("inherited")) {
            lifecycle.restore(
                    new CopyLifecycle.Inheritance(
                            json.get("cluster").asString(""),
                            new HashSet<>(json.getStringList("inherited"))));
            return;
        }
        var entry = new CatalogEntry(json.getString("id"));
        entry.owner = json.getString("owner");
        entry.realm = json.get("realm").asString("");
        entry.generation = Long.parseLong(json.get("generation").asString("-1"));
        entry.isRealmDeleted = json.get("is_realm_deleted").asBoolean(false);
        entry.note = json.get("note").asString("");
        entry.ignoredPurgeMillis = json.get("ignored_purge_ms").asLong();
        entry.detachedMillis = json.get("detached_ms").asLong();
        json.getStringList("kinds").forEach(kind -> entry.kinds.add(DataOwner.Kind.valueOf(kind)));
        lifecycle.restore(
                entry.id,
                json.get("is_complete").asBoolean(false),
                json.get("is_detached").asBoolean(false));
        entries.put(entry.id, entry);
    }

    private static String checksum(String text) {
        return HexFormat.of().formatHex(Hashes.sha256(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Like {@link #save}, but also if only the grace periods have advanced. */
    void flush() {
        isChanged |= unsavedMillis > 0;
        save();
    }

    /** Writes the file if a fact has changed. After a failure, the next call tries again. */
    void save() {
        isChanged |= lifecycle.takeUnsavedFacts();
        if (!isChanged) {
            return;
        }
        var lines = new ArrayList<Map<String, ?>>();
        purges.forEach((key, purge) -> lines.add(Map.of("key", key, "purge", purge.format())));
        entries.values().forEach(entry -> lines.add(toJson(entry)));
        // Last, or the copies of entries that fail to load would pass for new and complete ones.
        lifecycle
                .inheritance()
                .map(
                        it ->
                                Map.of(
                                        "cluster",
                                        it.clusterId(),
                                        "inherited",
                                        List.copyOf(it.inherited())))
                .ifPresent(lines::add);
        String text =
                lines.stream()
                        .map(line -> new String(Json.write(line), StandardCharsets.UTF_8))
                        .collect(Collectors.joining("\n"));
        try {
            PrivateFiles.createDirectories(Objects.requireNonNull(file.getParent()));
            PrivateFiles.writeAtomically(
                    file, (checksum(text) + "\n" + text).getBytes(StandardCharsets.UTF_8));
            isChanged = false;
            hasSaveFailed = false;
            unsavedMillis = 0;
        } catch (IOException | UncheckedIOException e) {
            if (!hasSaveFailed) {
                LOG.warn("Failed to write {}: {}; retrying", file, e.toString());
            }
            hasSaveFailed = true;
        }
    }

    private Map<String, Object> toJson(CatalogEntry entry) {
        return Map.ofEntries(
                Map.entry("id", entry.id),
                Map.entry("realm", entry.realm),
                Map.entry("generation", Long.toString(entry.generation)),
                Map.entry("is_realm_deleted", entry.isRealmDeleted),
                Map.entry("owner", entry.owner),
                Map.entry("note", entry.note),
                Map.entry("is_complete", lifecycle.isFirstCopyComplete(entry.id)),
                Map.entry("is_detached", lifecycle.is(entry.id, CopyState.DETACHED)),
                Map.entry("ignored_purge_ms", entry.ignoredPurgeMillis),
                Map.entry("detached_ms", entry.detachedMillis),
                Map.entry("kinds", entry.kinds.stream().map(Enum::name).toList()));
    }
}
