package io.patchbay.store.replication.replica;

import io.patchbay.spi.store.Change;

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
        ActorId actor, String incarnation, boolean isBootstrapped, boolean isImported) {
    private static final RecordKey KEY =
            new RecordKey(VersionedRecordStore.LOCAL_PREFIX + "replication.node", "self");

    static @Nullable ReplicaIdentity read(ReplicaStorage storage) {
        byte[] packed = storage.read(KEY.map(), KEY.key());
        if (packed == null) {
            return null;
        }
        var in = new ReplicaDataDecoder(packed);
        return new ReplicaIdentity(
                in.readActor(), in.readString(), in.readBoolean(), in.readBoolean());
    }

    Change toChange() {
        var out = new ReplicaDataEncoder().writeActor(actor).writeString(incarnation);
        return KEY.toChange(
                out.writeBoolean(isBootstrapped).writeBoolean(isImported).toByteArray());
    }

    ReplicaIdentity withActor(ActorId newActor) {
        return new ReplicaIdentity(newActor, incarnation, isBootstrapped, isImported);
    }

    ReplicaIdentity bootstrapped() {
        return new ReplicaIdentity(actor, incarnation, true, false);
    }

    ReplicaIdentity imported() {
        return new ReplicaIdentity(actor, incarnation, isBootstrapped, true);
    }
}
