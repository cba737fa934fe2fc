package io.patchbay.store.replication.replica;

import io.patchbay.api.store.Change;

import org.jspecify.annotations.Nullable;

/**
 * The persisted identity and bootstrap state of the local replica.
 *
 * @param incarnation the store's incarnation when the actor was created
 * @param isBootstrapped whether the node has copied the replicated records or started as the first
 *     node
 * @param isImported whether all its records have causal metadata
 */
record ReplicaIdentity(
        Actor actor, String incarnation, boolean isBootstrapped, boolean isImported) {
    private static final RecordKey KEY =
            new RecordKey(VersionedRecordStore.LOCAL_PREFIX + "replication.node", "self");

    static @Nullable ReplicaIdentity read(ReplicaStorage storage) {
        byte[] packed = storage.read(KEY.map(), KEY.key());
        if (packed == null) {
            return null;
        }
        var unpacker = new ReplicaDataDecoder(packed, 0, packed.length);
        return new ReplicaIdentity(
                unpacker.readActor(),
                unpacker.readString(),
                unpacker.readVarLong() != 0,
                unpacker.readVarLong() != 0);
    }

    Change toChange() {
        return KEY.toChange(
                new ReplicaDataEncoder()
                        .writeActor(actor)
                        .writeString(incarnation)
                        .writeVarLong(isBootstrapped ? 1 : 0)
                        .writeVarLong(isImported ? 1 : 0)
                        .toByteArray());
    }

    ReplicaIdentity withActor(Actor newActor) {
        return new ReplicaIdentity(newActor, incarnation, isBootstrapped, isImported);
    }

    ReplicaIdentity bootstrapped() {
        return new ReplicaIdentity(actor, incarnation, true, false);
    }

    ReplicaIdentity imported() {
        return new ReplicaIdentity(actor, incarnation, isBootstrapped, true);
    }
}
