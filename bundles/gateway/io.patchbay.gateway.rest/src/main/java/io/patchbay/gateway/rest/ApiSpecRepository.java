package io.patchbay.gateway.rest;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.CorruptRecordException;
import io.patchbay.spi.store.Store;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.support.spec.Quarantine;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Persists the source of API specifications with their author, load time and revision history.
 * Thread-safe.
 */
final class ApiSpecRepository {
    static final String CURRENT_MAP = "gateway.apis";
    private static final String HISTORY_MAP = "gateway.apis.history";
    private static final int MAX_REVISIONS = 20;

    /** Larger records are compressed with gzip, so that they fit the store's value limit. */
    private static final int MAX_UNCOMPRESSED_BYTES = 256 * 1024;

    private static final int MAX_DECOMPRESSED_BYTES = MemoryPolicy.DOCUMENT.intBytes();

    private static final byte GZIP_FIRST_BYTE = 0x1f;

    private final Store store;

    ApiSpecRepository(Store store) {
        this.store = store;
    }

    /**
     * A stored revision of a specification.
     *
     * @param revision the revision number, starting at 1
     * @param author the {@code authid} that loaded it, or {@code file}
     * @param loadedAtMillis the load time in epoch milliseconds
     */
    record SpecRevision(
            Map<String, Object> spec, long revision, String author, long loadedAtMillis) {
        /**
         * Returns the identifying fields and revision metadata, without the rest of the
         * specification.
         */
        Map<String, Object> summary() {
            var summary = new LinkedHashMap<String, Object>();
            for (String name : List.of("id", "name", "host", "realm_uri", "meta")) {
                if (spec.get(name) != null) {
                    summary.put(name, spec.get(name));
                }
            }
            summary.put("revision", revision);
            summary.put("author", author);
            summary.put("ts", loadedAtMillis);
            return summary;
        }

        /** Returns the specification with its load time as {@code ts}, an integer as in Bondy. */
        Map<String, Object> source() {
            var source = new LinkedHashMap<>(spec);
            source.put("ts", loadedAtMillis);
            return source;
        }

        private byte[] encode() {
            var record = new LinkedHashMap<String, Object>();
            record.put("revision", revision);
            record.put("author", author);
            record.put("loaded", loadedAtMillis);
            record.put("spec", spec);
            byte[] json = Json.write(record);
            return json.length > MAX_UNCOMPRESSED_BYTES ? compress(json) : json;
        }

        private static byte[] compress(byte[] json) {
            var compressed = new ByteArrayOutputStream();
            try (var out = new GZIPOutputStream(compressed)) {
                out.write(json);
            } catch (IOException e) {
                throw new UncheckedIOException(e); // not expected when writing to memory
            }
            return compressed.toByteArray();
        }

        private static byte[] decompress(byte[] record) {
            if (record.length == 0 || record[0] != GZIP_FIRST_BYTE) {
                return record;
            }
            try (var in = new GZIPInputStream(new ByteArrayInputStream(record))) {
                return in.readNBytes(MAX_DECOMPRESSED_BYTES); // a truncated document is invalid
            } catch (IOException e) {
                throw new UncheckedIOException("stored API record is not valid gzip", e);
            }
        }

        static SpecRevision decode(byte[] bytes) throws InvalidJsonException {
            var record = (Map<?, ?>) Json.read(decompress(bytes), DecodeBudget.DEFAULT_LIMIT_BYTES);
            if (record == null || !(record.get("spec") instanceof Map<?, ?> spec)) {
                throw new IllegalStateException("stored API record has no 'spec' object");
            }

            return new SpecRevision(
                    ConfigReader.of("", spec).asMap(),
                    number(record.get("revision")),
                    String.valueOf(record.get("author")),
                    number(record.get("loaded")));
        }

        private static long number(@Nullable Object value) {
            return value instanceof Number number ? number.longValue() : 0;
        }
    }

    /** Returns the encoded current revisions by API ID. */
    Map<String, byte[]> all() {
        var all = new TreeMap<String, byte[]>();
        store.map(CURRENT_MAP).forEach("", all::put);
        return all;
    }

    Optional<SpecRevision> get(String id) {
        return read(CURRENT_MAP, id);
    }

    Set<String> corruptIds() {
        return store.map(CURRENT_MAP).corruptKeys();
    }

    private Optional<SpecRevision> read(String map, String key) {
        try {
            Optional<byte[]> bytes = store.map(map).get(key);
            return bytes.isPresent()
                    ? Optional.of(Quarantine.attempt(() -> SpecRevision.decode(bytes.get())))
                    : Optional.empty();
        } catch (CorruptRecordException | ConfigException e) {
            return Optional.empty();
        }
    }

    /** Returns the revision numbers of an API, newest first. */
    List<Long> history(String id) {
        int length = key(id, 0).length();
        var revisions = new ArrayList<Long>();
        // Another ID may share the prefix, so only keys of this length belong to the API.
        store.map(HISTORY_MAP)
                .forEach(
                        prefix(id),
                        (key, bytes) -> {
                            if (key.length() == length) {
                                revisions.add(Long.parseLong(key.substring(prefix(id).length())));
                            }
                        });
        return revisions.reversed();
    }

    Optional<SpecRevision> get(String id, long revision) {
        return read(HISTORY_MAP, key(id, revision));
    }

    private static String prefix(String id) {
        return id + "@";
    }

    private static String key(String id, long revision) {
        return prefix(id) + "%012d".formatted(revision);
    }

    CompletionStage<SpecRevision> put(String id, Map<String, Object> spec, String author) {
        var changes = new ArrayList<Change>();
        SpecRevision newRevision = addRevision(id, spec, author, changes);
        return store.commit(changes).thenApply(done -> newRevision);
    }

    /** Appends the changes that store the next revision, and returns that revision. */
    SpecRevision addRevision(
            String id, Map<String, Object> spec, String author, List<Change> changes) {
        List<Long> previous = history(id);
        long revision = previous.isEmpty() ? 1 : previous.getFirst() + 1;
        var newRevision = new SpecRevision(spec, revision, author, System.currentTimeMillis());
        byte[] record = newRevision.encode();
        changes.add(Change.put(CURRENT_MAP, id, record));
        changes.add(Change.put(HISTORY_MAP, key(id, revision), record));
        previous.stream()
                .skip(MAX_REVISIONS - 1)
                .forEach(old -> changes.add(Change.remove(HISTORY_MAP, key(id, old))));
        return newRevision;
    }

    /** Removes an API but retains its history, so that a rollback can restore it. */
    CompletionStage<Void> remove(String id) {
        return store.commit(List.of(Change.remove(CURRENT_MAP, id)));
    }
}
