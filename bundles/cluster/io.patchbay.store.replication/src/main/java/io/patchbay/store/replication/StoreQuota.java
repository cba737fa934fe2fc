package io.patchbay.store.replication;

import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.LocalStore;
import io.patchbay.spi.store.StoreException;
import io.patchbay.spi.store.StoredMap;
import io.patchbay.spi.store.StoredMap.Admission;
import io.patchbay.store.replication.replica.Replica;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.support.memory.PressureAction;
import io.patchbay.wamp.Uri;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Refuses the commits for which a realm has no room. Each realm may use half of what the others
 * leave of the capacity. In a cluster, the capacity is that of the node with the smallest heap,
 * because every node holds all records. Thread-safe.
 */
final class StoreQuota implements AutoCloseable {
    /** The capacity of each node in bytes, by node name. */
    private static final String CAPACITY_MAP = "replication.capacity";

    /** The most that one commit may take from the reserve. */
    private static final int SMALL_COMMIT_BYTES = 16 * 1024;

    /** The problems are updated when the usage has changed by this fraction of the capacity. */
    private static final int REPORT_STEP_DIVISOR = 256;

    private final ProblemReporter problems = new ProblemReporter();
    private final LocalReplicaStorage storage;
    private final StoreUsage usage;
    private final long ownCapacity;
    private volatile long reportedTotal;

    /** A change with the bytes that it adds. */
    private record Growth(Change change, long bytes) {}

    /**
     * @param ownCapacity the heap bytes that this node has for the records of all realms
     */
    StoreQuota(LocalStore local, long ownCapacity) {
        this.storage = new LocalReplicaStorage(local);
        this.usage = new StoreUsage(local, withReserve(ownCapacity / 2));
        this.ownCapacity = ownCapacity;
        usage.setListener(this::onUsageChanged);
    }

    private void onUsageChanged() {
        if (Math.abs(usage.total() - reportedTotal) >= ownCapacity / REPORT_STEP_DIVISOR) {
            updateProblems();
        }
    }

    void declare(StoredMap map) {
        usage.declare(map);
        updateProblems();
    }

    /** Reports the realms that have used more than 80% of their limit. */
    private void updateProblems() {
        reportedTotal = usage.total();
        long capacity = capacity();
        var messages = new HashMap<String, String>();
        for (String realm : usage.realms()) {
            long limit = limitOf(realm, capacity);
            if (usage.bytesOf(realm) > limit / 5 * 4) {
                messages.put(realm, describe(realm, limit));
            }
        }
        problems.replaceAll(ProblemKind.RECORD_QUOTA_LOW, messages);
    }

    private String describe(String realm, long limit) {
        return "the stored records of realm %s take %d bytes, and their limit is %d"
                .formatted(realm, usage.bytesOf(realm), limit);
    }

    @Override
    public void close() {
        usage.close();
        problems.close();
    }

    StoreUsage usage() {
        return usage;
    }

    /** Returns the change that tells the other nodes this node's capacity, unless it is stored. */
    Optional<Change> capacityUpdate(String node) {
        if (capacityOf(node) == ownCapacity) {
            return Optional.empty();
        }
        byte[] value = ByteBuffer.allocate(Long.BYTES).putLong(ownCapacity).array();
        return Optional.of(Change.put(CAPACITY_MAP, node, value));
    }

    private long capacityOf(String node) {
        byte[] value = storage.read(CAPACITY_MAP, node);
        return value == null || value.length < Long.BYTES
                ? Long.MAX_VALUE
                : ByteBuffer.wrap(value).getLong();
    }

    private long capacity() {
        return Replica.members(storage).active().stream()
                .mapToLong(this::capacityOf)
                .reduce(ownCapacity, Math::min);
    }

    /**
     * Starts a commit if its changes fit, and holds their room until it completes. Otherwise the
     * stage fails with {@link StoreException.Reason#QUOTA_EXCEEDED}.
     *
     * @param isReplicating whether removals leave tombstones
     */
    <T> CompletionStage<T> admit(
            List<Change> changes, boolean isReplicating, Supplier<CompletionStage<T>> commit) {
        Map<String, List<Growth>> byRealm = growthByRealm(changes, isReplicating);
        var held = new HashMap<String, Long>();
        CompletionStage<T> result;
        try {
            byRealm.forEach((realm, growths) -> held.put(realm, acquire(realm, growths)));
            result = commit.get();
        } catch (RuntimeException e) {
            result = CompletableFuture.failedStage(e);
        }
        return result.whenComplete(
                (value, failure) ->
                        held.forEach((realm, bytes) -> usage.addPending(realm, -bytes)));
    }

    private Map<String, List<Growth>> growthByRealm(List<Change> changes, boolean isReplicating) {
        var byRealm = new HashMap<String, List<Growth>>();
        var seen = new HashSet<String>();
        // Only the last change of a key takes effect.
        for (Change change : changes.reversed()) {
            if (seen.add(change.map() + '\0' + change.key())) {
                byRealm.computeIfAbsent(usage.chargedRealm(change), realm -> new ArrayList<>())
                        .add(new Growth(change, usage.growthOf(change, isReplicating)));
            }
        }
        return byRealm;
    }

    /** Adds the growth of a realm to its usage and returns it, or throws if it does not fit. */
    private synchronized long acquire(String realm, List<Growth> growths) {
        long bytes = growths.stream().mapToLong(Growth::bytes).sum();
        if (bytes <= 0) {
            return 0;
        }
        requireRoom(realm, bytes, growths);
        // Tombstones may be charged to another realm, which must stay within its limit too.
        growths.stream()
                .map(growth -> usage.realmOfKey(growth.change.map(), growth.change.key()))
                .filter(other -> !other.equals(realm))
                .distinct()
                .forEach(other -> requireRoom(other, 0, growths));
        usage.addPending(realm, bytes);
        return bytes;
    }

    private void requireRoom(String realm, long bytes, List<Growth> growths) {
        long limit = limitOf(realm, capacity());
        if (usage.bytesOf(realm) + bytes > limit && !mayExceedLimit(realm, growths)) {
            NodeMemory.SHARED.realm(Uri.of(realm)).increment(PressureAction.REFUSE);
            throw new StoreException(
                    StoreException.Reason.QUOTA_EXCEEDED,
                    "memory limit reached: " + describe(realm, limit),
                    null);
        }
    }

    private long limitOf(String realm, long capacity) {
        // Tenants must not be able to lock out the operators.
        long others = usage.total() - usage.bytesOf(realm);
        return realm.equals(StoreUsage.MASTER) ? capacity : Math.max(0, capacity - others) / 2;
    }

    private boolean mayExceedLimit(String realm, List<Growth> growths) {
        long bytes = 0;
        boolean needsQuota = false;
        boolean removesRecord = false;
        for (Growth growth : growths) {
            if (growth.bytes <= 0) {
                bytes += growth.bytes;
                removesRecord |= growth.bytes < 0 && growth.change.value() == null;
            } else {
                Admission admission = admissionOf(growth.change);
                bytes += admission == Admission.ALWAYS ? 0 : growth.bytes;
                needsQuota |= admission == Admission.QUOTA;
            }
        }
        // A record that replaces another needs room only until the tombstone is purged.
        return bytes <= 0 || ((removesRecord || !needsQuota) && fitsReserve(realm, bytes));
    }

    private Admission admissionOf(Change change) {
        byte[] value = change.value();
        return value == null
                ? Admission.QUOTA
                : usage.declarationOf(change.map())
                        .admission(change.key(), storage.read(change.map(), change.key()), value);
    }

    /** Ignores the realm's limit, which other realms may have lowered below what it holds. */
    private boolean fitsReserve(String realm, long bytes) {
        long max = withReserve(capacity());
        return bytes <= SMALL_COMMIT_BYTES
                && usage.bytesOf(realm) + bytes <= max / 2
                && usage.total() + bytes <= max;
    }

    private static long withReserve(long bytes) {
        return bytes + bytes / 4;
    }
}
