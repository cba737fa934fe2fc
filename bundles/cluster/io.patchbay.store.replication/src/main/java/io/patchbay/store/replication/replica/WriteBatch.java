package io.patchbay.store.replication.replica;

import io.patchbay.spi.store.Change;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Uncommitted writes overlaid on the storage. Causal metadata is stored in a companion map, so that
 * readers see values exactly as they were written.
 */
final class WriteBatch {
    /** Prefix of the companion map that holds a map's causal metadata. */
    static final String VERSIONS_PREFIX = "v.";

    private final ReplicaStorage storage;
    private final Map<RecordKey, Optional<byte[]>> overlay = new HashMap<>();
    private List<Change> changes = new ArrayList<>();

    WriteBatch(ReplicaStorage storage) {
        this.storage = storage;
    }

    byte @Nullable [] value(RecordKey recordKey) {
        Optional<byte[]> value = overlay.get(recordKey);
        return value == null ? storage.read(recordKey.map(), recordKey.key()) : value.orElse(null);
    }

    void put(RecordKey recordKey, byte @Nullable [] value) {
        overlay.put(recordKey, Optional.ofNullable(value));
        changes.add(recordKey.toChange(value));
    }

    static RecordKey metadataKey(RecordKey recordKey) {
        return new RecordKey(VERSIONS_PREFIX + recordKey.map(), recordKey.key());
    }

    RecordVersions entry(RecordKey recordKey) {
        byte[] packed = value(metadataKey(recordKey));
        return packed == null ? RecordVersions.EMPTY : unpack(packed);
    }

    /** Returns the data key for a metadata key, and any other key unchanged. */
    static RecordKey dataKey(RecordKey recordKey) {
        return recordKey.map().startsWith(VERSIONS_PREFIX)
                ? new RecordKey(
                        recordKey.map().substring(VERSIONS_PREFIX.length()), recordKey.key())
                : recordKey;
    }

    static RecordVersions unpack(byte[] packed) {
        return new ReplicaDataDecoder(packed).readVersions();
    }

    /** Stores a record's metadata, or removes it if it is empty. */
    void put(RecordKey recordKey, RecordVersions entry) {
        boolean isEmpty = entry.versions().isEmpty() && entry.extraContext().isEmpty();
        put(
                metadataKey(recordKey),
                isEmpty ? null : new ReplicaDataEncoder().writeVersions(entry).toByteArray());
    }

    /**
     * Returns and clears the pending changes. They must be committed before the batch is used
     * again.
     */
    List<Change> drain() {
        List<Change> drained = changes;
        changes = new ArrayList<>();
        overlay.clear();
        return drained;
    }
}
