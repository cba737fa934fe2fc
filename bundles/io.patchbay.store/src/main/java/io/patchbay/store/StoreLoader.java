package io.patchbay.store;

import io.patchbay.store.file.StoreFiles;
import io.patchbay.store.file.StoredRecord;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Loads records into memory and quarantines corrupt ones. */
final class StoreLoader implements Consumer<StoredRecord> {
    private static final Logger LOG = LoggerFactory.getLogger(StoreLoader.class);

    private final ConcurrentHashMap<String, RecordTable> maps = new ConcurrentHashMap<>();
    private final List<StoredRecord> corrupt = new ArrayList<>();

    @Override
    public void accept(StoredRecord record) {
        if (!record.isIntact()) {
            corrupt.add(record);
        } else if (record.map().equals(StoredRecord.QUARANTINE)) {
            markCorrupt(new StoredRecord(record.key(), record.value()));
        } else {
            map(record.map()).set(record.key(), record.content());
        }
    }

    ConcurrentHashMap<String, RecordTable> maps() {
        return maps;
    }

    /** Returns the number of corrupt records newly found during this load. */
    int corruptCount() {
        return corrupt.size();
    }

    /**
     * Moves corrupt records to the quarantine map, where they stay until overwritten or removed.
     */
    void quarantine(StoreFiles directory) throws IOException {
        var changes = new LinkedHashMap<String, byte @Nullable []>();
        for (StoredRecord record : corrupt) {
            StoredRecord quarantined = record.quarantined();
            changes.put(record.name(), null);
            changes.put(quarantined.name(), quarantined.content());
            markCorrupt(record);
        }
        if (!changes.isEmpty()) {
            directory.commit(changes);
        }
    }

    private void markCorrupt(StoredRecord record) {
        map(record.map()).markCorrupt(record.key());
        LOG.atError()
                .addKeyValue("map", record.map())
                .addKeyValue("key", record.key())
                .log(
                        "A stored value is corrupt and has been quarantined; it cannot"
                                + " be read until it is overwritten");
    }

    private RecordTable map(String name) {
        return maps.computeIfAbsent(name, RecordTable::new);
    }

    /**
     * Adds removals for the quarantine entries of records that are being overwritten or removed.
     */
    static void releaseQuarantined(
            Map<String, byte @Nullable []> changes, ConcurrentHashMap<String, RecordTable> maps) {
        for (String name : List.copyOf(changes.keySet())) {
            var record = new StoredRecord(name, new byte[0]);
            RecordTable map = maps.get(record.map());
            if (map != null && map.isCorrupt(record.key())) {
                changes.put(StoredRecord.name(StoredRecord.QUARANTINE, name), null);
            }
        }
    }
}
