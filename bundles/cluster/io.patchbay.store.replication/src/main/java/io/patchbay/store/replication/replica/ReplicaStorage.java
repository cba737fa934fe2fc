package io.patchbay.store.replication.replica;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.function.BiConsumer;

/** Read access to the durable records of the local node. */
public interface ReplicaStorage {
    /** Returns the value, or {@code null} if it is absent or corrupt. */
    byte @Nullable [] read(String map, String key);

    /** Visits all readable records of a map. */
    void forEach(String map, BiConsumer<String, byte[]> visitor);

    boolean isEmpty(String map);

    /** Returns the names of all maps. */
    Collection<String> maps();

    /** Returns the keys of a map whose values are corrupt. */
    Collection<String> corruptKeys(String map);
}
