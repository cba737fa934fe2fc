package io.patchbay.store.replication.replica;

import org.jspecify.annotations.Nullable;

/** Ranks concurrent versions of a record; the highest priority wins. See {@code MergeRule}. */
@FunctionalInterface
public interface ConflictPriority {
    /**
     * @param value the version's value, or {@code null} for a tombstone
     */
    int priorityOf(String map, String key, byte @Nullable [] value);
}
