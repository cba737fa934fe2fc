package io.patchbay.store.replication.replica;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The causal metadata of one record.
 *
 * @param versions the versions that have not been superseded; more than one if they are concurrent
 * @param extraContext the changes reflected in this record that the replica's context does not
 *     cover yet
 */
record RecordVersions(List<RecordVersion> versions, CausalContext extraContext) {
    static final RecordVersions EMPTY = new RecordVersions(List.of(), CausalContext.EMPTY);

    @Nullable RecordVersion find(VersionDot dot) {
        for (RecordVersion version : versions) {
            if (version.dot().equals(dot)) {
                return version;
            }
        }
        return null;
    }

    /** Compares the timestamp too, which distinguishes two changes with a reused dot. */
    boolean contains(RecordVersion other) {
        RecordVersion version = find(other.dot());
        return version != null && version.timestamp() == other.timestamp();
    }

    /** Returns whether the record has no live version. */
    boolean isDeleted() {
        for (RecordVersion version : versions) {
            if (!version.isTombstone()) {
                return false;
            }
        }
        return true;
    }
}
