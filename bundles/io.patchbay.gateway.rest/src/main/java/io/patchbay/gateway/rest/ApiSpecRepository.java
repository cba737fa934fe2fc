package io.patchbay.gateway.rest;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.store.Change;
import io.patchbay.api.store.CorruptRecordException;
import io.patchbay.api.store.Store;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/**
 * Persists the source of API specifications with their author, load time and revision history.
 * Thread-safe.
 */
final class ApiSpecRepository {
    static final String CURRENT_MAP = "gateway.apis";
    private static final String HISTORY_MAP = "gateway.apis.history";
    private static final int MAX_REVISIONS = 20;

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
            summary.put("ts", Instant.ofEpochMilli(loadedAtMillis).toString());
            return summary;
        }

        /** Returns the specification with its load time added as {@code ts}. */
        Map<String, Object> source() {
            var source = new LinkedHashMap<>(spec);
            source.put("ts", Instant.ofEpochMilli(loadedAtMillis).toString());
            return source;
        }

        private byte[] encode() {
            var record = new LinkedHashMap<String, Object>();
            record.put("revision", revision);
            record.put("author", author);
            record.put("loaded", loadedAtMillis);
            record.put("spec", spec);
            return Json.write(record);
        }

        static SpecRevision decode(byte[] bytes) throws InvalidJsonException {
            var record = (Map<?, ?>) Json.read(bytes);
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

    boolean isCorrupt(String id) {
        return store.map(CURRENT_MAP).corruptKeys().contains(id);
    }

    private Optional<SpecRevision> read(String map, String key) {
        try {
            Optional<byte[]> bytes = store.map(map).get(key);
            return bytes.isPresent()
                    ? Optional.of(SpecRevision.decode(bytes.get()))
                    : Optional.empty();
        } catch (CorruptRecordException | InvalidJsonException e) {
            return Optional.empty();
        }
    }

    /** Returns the revisions of an API, newest first. */
    List<SpecRevision> history(String id) {

        int length =
                key(id, 0).length(); // Another ID may share the prefix, so only keys of this length
        // belong to the API.
        var keys = new ArrayList<String>();
        store.map(HISTORY_MAP).forEach(prefix(id), (key, bytes) -> keys.add(key));
        return keys.reversed().stream()
                .filter(key -> key.length() == length)
                .flatMap(key -> read(HISTORY_MAP, key).stream())
                .toList();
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
        List<SpecRevision> previous = history(id);
        long revision = previous.isEmpty() ? 1 : previous.getFirst().revision() + 1;
        var newRevision = new SpecRevision(spec, revision, author, System.currentTimeMillis());
        changes.add(Change.put(CURRENT_MAP, id, newRevision.encode()));
        changes.add(Change.put(HISTORY_MAP, key(id, revision), newRevision.encode()));
        previous.stream()
                .skip(MAX_REVISIONS - 1)
                .forEach(old -> changes.add(Change.remove(HISTORY_MAP, key(id, old.revision()))));
        return newRevision;
    }

    /** Removes an API but retains its history, so that a rollback can restore it. */
    CompletionStage<Void> remove(String id) {
        return store.commit(List.of(Change.remove(CURRENT_MAP, id)));
    }
}
