package io.patchbay.store.replication.replica;

import java.util.TreeSet;

/**
 * The persisted set of nodes known to hold the replicated records while this node is not
 * bootstrapped. As long as there is one, this node must not bootstrap by itself, which would create
 * a second data set.
 */
final class BootstrapSources {
    private static final RecordKey KEY =
            new RecordKey(VersionedRecordStore.LOCAL_PREFIX + "replication.node", "holders");

    private final WriteBatch batch;
    private final TreeSet<String> nodes = new TreeSet<>();
    private boolean isDirty;

    BootstrapSources(WriteBatch batch) {
        this.batch = batch;
        byte[] packed = batch.value(KEY);
        if (packed != null) {
            var decoder = new ReplicaDataDecoder(packed);
            while (!decoder.isAtEnd()) {
                nodes.add(decoder.readString());
            }
        }
    }

    boolean isEmpty() {
        return nodes.isEmpty();
    }

    /** Records the bootstrap state that a node has reported. */
    void update(String node, boolean isBootstrapped) {
        isDirty |= isBootstrapped ? nodes.add(node) : nodes.remove(node);
    }

    /** Clears the set once this node is bootstrapped. */
    void clear() {
        isDirty |= !nodes.isEmpty();
        nodes.clear();
    }

    /** Adds the set to the write batch if it has changed. */
    void flush() {
        if (isDirty) {
            var encoder = new ReplicaDataEncoder();
            nodes.forEach(encoder::writeString);
            batch.put(KEY, nodes.isEmpty() ? null : encoder.toByteArray());
            isDirty = false;
        }
    }
}
