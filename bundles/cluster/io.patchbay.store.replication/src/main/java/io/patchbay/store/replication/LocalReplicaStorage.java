package io.patchbay.store.replication;

import io.patchbay.spi.store.CorruptRecordException;
import io.patchbay.spi.store.LocalStore;
import io.patchbay.store.replication.replica.ReplicaStorage;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.function.BiConsumer;

/** Adapts the {@link LocalStore} to {@link ReplicaStorage}. */
record LocalReplicaStorage(LocalStore store) implements ReplicaStorage {
    @Override
    public byte @Nullable [] read(String map, String key) {
        try {
            return store.map(map).get(key).orElse(null);
        } catch (CorruptRecordException e) {
            return null;
        }
    }

    @Override
    public void forEach(String map, BiConsumer<String, byte[]> visitor) {
        store.map(map).forEach("", visitor::accept);
    }

    @Override
    public boolean isEmpty(String map) {
        return store.map(map).size() == 0;
    }

    @Override
    public Collection<String> maps() {
        return store.maps();
    }

    @Override
    public Collection<String> corruptKeys(String map) {
        return store.map(map).corruptKeys();
    }
}
