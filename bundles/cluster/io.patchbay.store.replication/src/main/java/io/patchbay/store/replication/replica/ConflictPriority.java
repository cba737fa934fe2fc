package io.patchbay.store.replication.replica;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** Ranks concurrent versions of a record; the highest priority wins. See {@code MergeRule}. */
@FunctionalInterface
public interface ConflictPriority {
    /**
     * @param value the version's value, or {@code null} for a tombstone
     */
    int priorityOf(String map, String key, byte @Nullable [] value);

    /** Resolves concurrent values, given in timestamp order. Selects one by priority by default. */
    default byte @Nullable [] merge(String map, String key, List<byte @Nullable []> values) {
        byte[] winner = values.getFirst();
        for (byte[] value : values) {
            if (priorityOf(map, key, value) >= priorityOf(map, key, winner)) {
                winner = value;
            }
        }
        return winner;
    }
}
