package io.patchbay.security.repository;

import io.patchbay.security.merge.RecordEnvelope;
import io.patchbay.security.record.RecordId;
import io.patchbay.spi.store.CorruptRecordException;
import io.patchbay.spi.store.Store;

import org.slf4j.LoggerFactory;

import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/** Read access to the records as the store holds them: encoded, and including orphans. */
interface StoredRecords {

    /** Returns the stored value, or empty if it is absent or corrupt. */
    Optional<byte[]> read(RecordId id);

    /** Visits the readable records of a map whose keys start with the prefix. */
    void scan(String map, String prefix, BiConsumer<RecordId, byte[]> visitor);

    /** Returns the IDs of a map's corrupt records. */
    Set<RecordId> corruptIds(String map);

    /** Returns the ID of the cluster, which a restore does not change. */
    default String clusterId() {
        return "";
    }

    /** Returns an ID that changes when a restore or a new store may have removed records. */
    default String historyId() {
        return "";
    }

    default Optional<RecordEnvelope> envelope(RecordId id) {
        return read(id).map(RecordEnvelope::decode);
    }

    /** Returns a view of a store. */
    static StoredRecords of(Store store) {
        return new StoredRecords() {
            @Override
            public Optional<byte[]> read(RecordId id) {
                try {
                    return store.map(id.map()).get(id.key());
                } catch (CorruptRecordException e) {
                    LoggerFactory.getLogger(SecurityRepository.class)
                            .error("Ignoring corrupt security record: {}", e.getMessage());
                    return Optional.empty();
                }
            }

            @Override
            public void scan(String map, String prefix, BiConsumer<RecordId, byte[]> visitor) {
                store.map(map)
                        .forEach(
                                prefix,
                                (key, value) -> visitor.accept(new RecordId(map, key), value));
            }

            @Override
            public String clusterId() {
                return store.clusterId();
            }

            @Override
            public String historyId() {
                return store.clusterId() + store.lastRestoreId().orElse("");
            }

            @Override
            public Set<RecordId> corruptIds(String map) {
                return store.map(map).corruptKeys().stream()
                        .map(key -> new RecordId(map, key))
                        .collect(Collectors.toSet());
            }
        };
    }
}
