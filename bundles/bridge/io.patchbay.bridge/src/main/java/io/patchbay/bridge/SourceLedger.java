package io.patchbay.bridge;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.support.disk.PrivateFiles;
import io.patchbay.support.spec.UnknownKeyPolicy;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The state that this node's sources have left at brokers, with the specifications that created it.
 * It is kept in a file, because a mapping can change while the node is down. Thread-safe.
 */
final class SourceLedger {
    private static final Logger LOG = LoggerFactory.getLogger(SourceLedger.class);
    private static final String INCARNATION = "incarnation";
    private static final String SOURCES = "sources";

    private final Path file;
    private final Map<String, Entry> entries = new LinkedHashMap<>();
    private String incarnation = "";
    private boolean isChanged;
    private boolean hasFailed;

    /**
     * The last source that used a state.
     *
     * @param id the connector's ID of the state
     * @param address the connector's address of the broker
     * @param redactedLink the link without literal secrets, which is all that the file has
     */
    record Entry(
            String id,
            String address,
            LinkSpec link,
            MappingSpec mapping,
            int shard,
            Map<String, Object> redactedLink,
            Map<String, Object> redactedMapping) {
        private static Entry read(ConfigReader json) {
            ConfigReader link = json.get("link");
            ConfigReader mapping = json.get("mapping");
            return new Entry(
                    json.getString("id"),
                    json.getString("address", ""),
                    LinkSpec.read(link, UnknownKeyPolicy.WARN),
                    MappingSpec.read(mapping, UnknownKeyPolicy.WARN),
                    json.getInt("shard", 0, Integer.MAX_VALUE),
                    link.asMap(),
                    mapping.asMap());
        }

        /** Returns a copy that has the options of another entry. */
        Entry withMappingOf(Entry other) {
            return new Entry(
                    id, address, link, other.mapping, shard, redactedLink, other.redactedMapping);
        }

        private Map<String, Object> toJson() {
            return Map.of(
                    "id", id,
                    "address", address,
                    "link", redactedLink,
                    "mapping", redactedMapping,
                    "shard", (long) shard);
        }
    }

    /** Loads the file, if it exists. */
    SourceLedger(Path file) {
        this.file = file;
        try {
            if (Files.exists(file)) {
                var json = ConfigReader.of("", Json.read(Files.readAllBytes(file)));
                incarnation = json.getString(INCARNATION);
                ConfigReader sources = json.get(SOURCES);
                sources.asMap()
                        .keySet()
                        .forEach(key -> entries.put(key, Entry.read(sources.get(key))));
            }
        } catch (IOException | InvalidJsonException | RuntimeException e) {
            LOG.warn("Failed to read {}; unused state may remain at brokers", file, e);
        }
    }

    private static String key(LinkSpec link, String id, String address) {
        return link.connector() + "/" + link.name() + "/" + id + "@" + address;
    }

    synchronized Optional<Entry> find(LinkSpec link, String id, String address) {
        return Optional.ofNullable(entries.get(key(link, id, address)));
    }

    synchronized List<Entry> entries() {
        return List.copyOf(entries.values());
    }

    synchronized void put(Entry entry) {
        isChanged |=
                !entry.equals(entries.put(key(entry.link(), entry.id(), entry.address()), entry));
    }

    synchronized void remove(Entry entry) {
        isChanged |= entries.remove(key(entry.link(), entry.id(), entry.address())) != null;
    }

    /** Sets the incarnation of the store, and returns whether the entries are from another one. */
    synchronized boolean replaceIncarnation(String current) {
        String previous = incarnation;
        incarnation = current;
        isChanged |= !previous.equals(current) && !entries.isEmpty();
        return !previous.isEmpty() && !previous.equals(current);
    }

    /** Writes the file if the entries have changed. Blocks. */
    synchronized void save() {
        if (!isChanged) {
            return;
        }
        var json = new LinkedHashMap<String, Object>();
        entries.forEach((key, entry) -> json.put(key, entry.toJson()));
        try {
            PrivateFiles.writeAtomically(
                    file, Json.write(Map.of(INCARNATION, incarnation, SOURCES, json)));
            isChanged = false;
            hasFailed = false;
        } catch (IOException | UncheckedIOException e) {
            if (!hasFailed) {
                LOG.warn("Failed to write the list of broker state {}; retrying", file, e);
            }
            hasFailed = true;
        }
    }
}
