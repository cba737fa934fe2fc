package io.patchbay.gateway;

import io.patchbay.api.store.Change;
import io.patchbay.api.store.DamagedRecord;
import io.patchbay.api.store.Store;
import io.patchbay.api.store.WriteOrigin;
import io.patchbay.json.InvalidJson;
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
 * The specifications as they are kept: as their source, with when and by whom they were loaded, and
 * those before them. Any thread.
 */
final class ApiRecords {
    static final String CURRENT = "gateway.apis";
    private static final String HISTORY = "gateway.apis.history";
    private static final int KEPT = 20;

    private final Store store;

    ApiRecords(Store store) {
        this.store = store;
    }

    /**
     * A specification that was loaded.
     *
     * @param revision counted from 1
     * @param author who loaded it
     * @param loaded when, in milliseconds since 1970
     */
    record Loaded(Map<String, Object> spec, long revision, String author, long loaded) {
        /** With what it is known by, but for the specification itself. */
        Map<String, Object> summary() {
            var summary = new LinkedHashMap<String, Object>();
            for (String name : List.of("id", "name", "host", "realm_uri", "meta")) {
                if (spec.get(name) != null) {
                    summary.put(name, spec.get(name));
                }
            }
            summary.put("revision", revision);
            summary.put("author", author);
            summary.put("ts", Instant.ofEpochMilli(loaded).toString());
            return summary;
        }

        /** The specification as it was loaded, and when. */
        Map<String, Object> source() {
            var source = new LinkedHashMap<>(spec);
            source.put("ts", Instant.ofEpochMilli(loaded).toString());
            return source;
        }

        private byte[] bytes() {
            var record = new LinkedHashMap<String, Object>();
            record.put("revision", revision);
            record.put("author", author);
            record.put("loaded", loaded);
            record.put("spec", spec);
            return Json.write(record);
        }

        static Loaded of(byte[] bytes) throws InvalidJson {
            var record = (Map<?, ?>) Json.read(bytes);
            if (record == null || !(record.get("spec") instanceof Map<?, ?> spec)) {
                throw new IllegalStateException("a record of a specification has none");
            }
            var members = new LinkedHashMap<String, Object>();
            spec.forEach((name, value) -> members.put(String.valueOf(name), value));
            return new Loaded(
                    members,
                    number(record.get("revision")),
                    String.valueOf(record.get("author")),
                    number(record.get("loaded")));
        }

        private static long number(@Nullable Object value) {
            return value instanceof Number number ? number.longValue() : 0;
        }
    }

    /** What is stored under each id, as it is stored. */
    Map<String, byte[]> all() {
        var all = new TreeMap<String, byte[]>();
        store.map(CURRENT).forEach("", all::put);
        return all;
    }

    Optional<Loaded> get(String id) {
        return read(CURRENT, id);
    }

    private Optional<Loaded> read(String map, String key) {
        try {
            Optional<byte[]> bytes = store.map(map).get(key);
            return bytes.isPresent() ? Optional.of(Loaded.of(bytes.get())) : Optional.empty();
        } catch (DamagedRecord | InvalidJson e) {
            return Optional.empty();
        }
    }

    /** Those that were loaded under that id, the newest first. */
    List<Loaded> history(String id) {
        var history = new ArrayList<Loaded>();
        int length = key(id, 0).length(); // another id may begin like this one
        store.map(HISTORY)
                .forEach(
                        prefix(id),
                        (key, bytes) -> {
                            if (key.length() == length) {
                                read(HISTORY, key).ifPresent(history::addFirst);
                            }
                        });
        return history;
    }

    private static String prefix(String id) {
        return id + "@";
    }

    private static String key(String id, long revision) {
        return prefix(id) + "%012d".formatted(revision);
    }

    CompletionStage<Loaded> put(
            String id, Map<String, Object> spec, String author, WriteOrigin origin) {
        List<Loaded> before = history(id);
        long revision = before.isEmpty() ? 1 : before.getFirst().revision() + 1;
        var loaded = new Loaded(spec, revision, author, System.currentTimeMillis());
        var changes = new ArrayList<Change>();
        changes.add(Change.put(CURRENT, id, loaded.bytes()));
        changes.add(Change.put(HISTORY, key(id, revision), loaded.bytes()));
        before.stream()
                .skip(KEPT - 1)
                .forEach(old -> changes.add(Change.remove(HISTORY, key(id, old.revision()))));
        return store.commit(changes, origin).thenApply(done -> loaded);
    }

    /** Its history stays, so that it can be had again. */
    CompletionStage<Void> remove(String id) {
        return store.commit(List.of(Change.remove(CURRENT, id)));
    }
}
