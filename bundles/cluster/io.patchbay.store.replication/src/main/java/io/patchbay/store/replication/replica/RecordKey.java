package io.patchbay.store.replication.replica;

import io.patchbay.spi.store.Change;

import org.jspecify.annotations.Nullable;

/** The map name and key of a record. */
record RecordKey(String map, String key) {
    static RecordKey of(Change change) {
        return new RecordKey(change.map(), change.key());
    }

    Change toChange(byte @Nullable [] value) {
        return new Change(map, key, value);
    }
}
