package io.patchbay.bridge.mapping;

import io.patchbay.api.session.LocalSessions;
import io.patchbay.bridge.failover.QueueReplicator;
import io.patchbay.bridge.queue.QueueJournal;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.support.crypto.Hashes;
import io.patchbay.support.disk.DataCatalog;
import io.patchbay.support.disk.DataOwner;
import io.patchbay.wamp.Uri;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Assigns queues, their copies and dead letters to mappings. The key of a mapping's data is its
 * name, a hash of its realm's URI, and the realm's generation unless that is 0, joined by
 * {@code @}. Thread-safe.
 */
public final class MappingData {
    private final LocalSessions sessions;
    private final Layout layout;
    private final DataCatalog catalog;

    /** The last key of each mapping, which it keeps while its realm is missing. */
    private final Map<String, String> keys = new ConcurrentHashMap<>();

    private record Layout(Path directory, QueueReplicator replicator)
            implements DataCatalog.Layout {
        @Override
        public List<Path> roots() {
            return List.of(directory, directory.resolve("_replicas"));
        }

        @Override
        public Map<DataOwner.Kind, Path> directoriesOf(String id) {
            return id.startsWith("_")
                    ? Map.of()
                    : Map.of(
                            DataOwner.Kind.QUEUE, directory.resolve(id).resolve("queue"),
                            DataOwner.Kind.DEAD_LETTERS,
                                    directory.resolve(id).resolve("dead-letters"),
                            DataOwner.Kind.QUEUE_COPY, directory.resolve("_replicas").resolve(id));
        }

        @Override
        public void beforeDelete(String id, DataOwner.Kind kind, Path journal) throws IOException {
            if (kind == DataOwner.Kind.QUEUE_COPY) {
                replicator.deleteReplicas(id);
            } else {
                QueueJournal.delete(journal);
            }
        }
    }

    /** Loads the catalog of a queue directory. The caller must close the {@link #catalog}. */
    public MappingData(
            Path directory, Path catalogFile, LocalSessions sessions, QueueReplicator replicator) {
        this.sessions = sessions;
        this.layout = new Layout(directory, replicator);
        this.catalog =
                new DataCatalog(
                        replicator.lifecycle(), catalogFile, layout, InstantSource.system());
    }

    public DataCatalog catalog() {
        return catalog;
    }

    /** Returns the ID of the data that a mapping must use now. */
    public String idOf(MappingSpec spec) {
        return catalog.currentId(
                keyInRealm(spec)
                        .or(() -> Optional.ofNullable(keys.get(baseKey(spec))))
                        .orElseGet(() -> keyWithoutRealm(baseKey(spec))));
    }

    private static String baseKey(MappingSpec spec) {
        byte[] hash = Hashes.sha256(spec.realm().getBytes(StandardCharsets.UTF_8));
        return spec.name() + "@" + HexFormat.of().formatHex(hash, 0, 4);
    }

    private Optional<String> keyInRealm(MappingSpec spec) {
        OptionalLong generation = sessions.generation(Uri.of(spec.realm()));
        return generation.stream()
                .mapToObj(it -> it == 0 ? baseKey(spec) : baseKey(spec) + "@" + it)
                .findAny();
    }

    /** Mappings start before realms. In case of doubt, they use an empty directory until then. */
    private String keyWithoutRealm(String name) {
        List<String> attached = storedKeys(name, false);
        if (attached.size() == 1) {
            return attached.getFirst();
        }
        return attached.isEmpty() && storedKeys(name, true).isEmpty() ? name : name + "@none";
    }

    private List<String> storedKeys(String name, boolean areDetached) {
        return catalog.ids(areDetached).stream()
                .map(DataCatalog::keyOf)
                .filter(key -> key.equals(name) || key.startsWith(name + "@"))
                .toList();
    }

    /** Returns whether data belongs to a predecessor of the mapping's realm. Does not block. */
    public boolean isRealmReplaced(MappingSpec spec, String id) {
        return keyInRealm(spec).filter(key -> !key.equals(DataCatalog.keyOf(id))).isPresent();
    }

    /** Attaches the data of a mapping that is about to open it, and returns its ID. */
    String attach(MappingSpec spec) {
        String id = idOf(spec);
        keys.put(baseKey(spec), DataCatalog.keyOf(id));
        catalog.attach(id, spec.realm(), generationOf(spec, id), spec.name());
        return id;
    }

    /** Returns the generation in an ID, which the realm cannot tell while it is missing. */
    private static long generationOf(MappingSpec spec, String id) {
        String suffix = DataCatalog.keyOf(id).substring(baseKey(spec).length());
        if (suffix.isEmpty()) {
            return 0;
        }
        return suffix.matches("@[0-9]{1,18}") ? Long.parseLong(suffix.substring(1)) : -1;
    }

    /** See {@link QueueReplicator#setRequiredQueues}. Takes the IDs of the data. */
    public void setRequiredQueues(Set<String> queues, Set<String> deadLetters) {
        layout.replicator.setRequiredQueues(
                directoriesOf(queues, DataOwner.Kind.QUEUE),
                directoriesOf(deadLetters, DataOwner.Kind.DEAD_LETTERS));
    }

    private Map<String, Path> directoriesOf(Set<String> ids, DataOwner.Kind kind) {
        var directories = new HashMap<String, Path>();
        for (String id : ids) {
            Path directory = layout.directoriesOf(id).get(kind);
            if (directory != null) {
                directories.put(id, directory);
            }
        }
        return directories;
    }

    /** See {@link DataCatalog#sweep}. */
    public void sweep(Set<String> used) {
        keys.values().retainAll(used.stream().map(DataCatalog::keyOf).collect(Collectors.toSet()));
        catalog.sweep(used, System.nanoTime());
        layout.replicator.setAbandonedMappings(catalog.abandonedIds());
    }
}
