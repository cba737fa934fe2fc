package io.patchbay.store.replication.replica;

import java.util.BitSet;

/**
 * A bucketed, order-independent hash of all live records. Replicas that have seen the same changes
 * have the same digest. Tombstones are excluded, because replicas purge them at different times.
 */
final class ReplicaDigest {
    static final int BUCKETS = 1024;

    private final long[] bucketHashes = new long[BUCKETS];
    private long total;

    static int bucket(RecordKey recordKey) {
        return (int) (mix(hash(recordKey)) >>> 54);
    }

    /** Adds a record to the digest or removes it; XOR makes both the same operation. */
    void toggle(RecordKey recordKey, RecordVersions entry) {
        if (entry.isDeleted()) {
            return;
        }
        long sum = 0;
        for (RecordVersion version : entry.versions()) {
            VersionDot dot = version.dot();
            long dotHash = mix(mix(hash(recordKey) ^ dot.actor().epoch()) + dot.sequence());
            sum += mix(dotHash + version.timestamp());
        }
        bucketHashes[bucket(recordKey)] ^= sum;
        total ^= sum;
    }

    private static long hash(RecordKey recordKey) {
        return ((long) recordKey.map().hashCode() << 32) ^ recordKey.key().hashCode();
    }

    static long mix(long number) {
        long mixed = (number ^ (number >>> 33)) * 0xff51afd7ed558ccdL;
        mixed = (mixed ^ (mixed >>> 33)) * 0xc4ceb9fe1a85ec53L;
        return mixed ^ (mixed >>> 33);
    }

    long total() {
        return total;
    }

    long[] bucketHashes() {
        return bucketHashes.clone();
    }

    /** Returns the buckets whose hashes differ from the given ones. */
    BitSet differingBuckets(long[] remoteHashes) {
        var differences = new BitSet(BUCKETS);
        for (int i = 0; i < BUCKETS; i++) {
            differences.set(i, bucketHashes[i] != remoteHashes[i]);
        }
        return differences;
    }
}
