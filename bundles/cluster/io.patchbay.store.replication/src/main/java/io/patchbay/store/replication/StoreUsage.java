package io.patchbay.store.replication;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.LocalStore;
import io.patchbay.spi.store.RecordCharge;
import io.patchbay.spi.store.StoredMap;
import io.patchbay.store.replication.replica.Replica;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The heap bytes of each realm's records, tombstones and concurrent versions. It observes the local
 * store, so it includes every writer, other nodes and restored backups. Thread-safe.
 */
final class StoreUsage implements AutoCloseable {
    static final String MASTER = RealmDirectory.MASTER.toString();

    private static final Logger LOG = LoggerFactory.getLogger(StoreUsage.class);

    /** The metadata of a single version, which {@link RecordCharge#ofKey} includes. */
    private static final int TYPICAL_METADATA_BYTES = 64;

    private final LocalStore local;
    private final LocalReplicaStorage storage;
    private final long maxDerivedBytes;
    private volatile Runnable listener = () -> {};
    private final Map<String, StoredMap> declarations = new ConcurrentHashMap<>();
    private final Map<String, Bytes> byRealm = new HashMap<>();
    private final Map<String, Long> byMap = new HashMap<>();
    private ListenerRegistration registration = () -> {};
    private long total;

    private record Bytes(long stored, long derived) {
        static final Bytes NONE = new Bytes(0, 0);
    }

    /**
     * @param maxDerivedBytes the most that the parsed records of one realm count. A realm that
     *     bypassed its quota by far is not kept parsed, and must not block the others
     */
    StoreUsage(LocalStore local, long maxDerivedBytes) {
        this.local = local;
        this.storage = new LocalReplicaStorage(local);
        this.maxDerivedBytes = maxDerivedBytes;
        local.whileUnchanged(this::start);
    }

    private void start() {
        List<String> maps = local.maps().stream().map(Replica::dataMap).distinct().toList();
        maps.forEach(map -> count(map, 1));
        registration = local.observe(this::onChanged);
    }

    /** Sets the task that runs after each change, while the store is locked. */
    void setListener(Runnable task) {
        listener = task;
    }

    /** Moves the records of a map to the owners and sizes that a declaration gives them. */
    void declare(StoredMap map) {
        local.whileUnchanged(
                () -> {
                    count(map.name(), -1);
                    declarations.put(map.name(), map);
                    count(map.name(), 1);
                });
    }

    private void count(String map, int sign) {
        storage.forEach(
                map,
                (key, value) -> {
                    charge(
                            map,
                            key,
                            sign * (RecordCharge.ofKey(key) + value.length),
                            sign * derivedBytes(map, key, value));
                    transfer(map, key, value, sign);
                });
        if (Replica.isReplicated(map)) {
            storage.forEach(
                    Replica.metadataMap(map),
                    (key, metadata) -> {
                        long keyBytes =
                                storage.read(map, key) == null ? RecordCharge.ofKey(key) : 0;
                        charge(map, key, sign * (keyBytes + metadataBytes(metadata)), 0);
                    });
        }
    }

    private void onChanged(Change change, byte @Nullable [] previous) {
        String map = Replica.dataMap(change.map());
        String key = change.key();
        byte[] value = change.value();
        boolean isData = map.equals(change.map());
        if (isData) {
            charge(
                    map,
                    key,
                    length(value) - length(previous),
                    derivedBytes(map, key, value) - derivedBytes(map, key, previous));
            transfer(map, key, previous, -1);
            transfer(map, key, value, 1);
        } else {
            charge(map, key, metadataBytes(value) - metadataBytes(previous), 0);
        }
        // The key is charged once, for as long as it has a value or metadata.
        if ((previous == null) != (value == null)) {
            boolean hasOtherPart = isData ? hasMetadata(map, key) : storage.read(map, key) != null;
            if (!hasOtherPart) {
                charge(map, key, (value == null ? -1 : 1) * RecordCharge.ofKey(key), 0);
            }
        }
        listener.run();
    }

    /** Moves the charge of a record from the realm of its key to that of its value, or back. */
    private void transfer(String map, String key, byte @Nullable [] value, int sign) {
        String keyRealm = realmOfKey(map, key);
        String charged = chargedRealm(map, key, value);
        if (!charged.equals(keyRealm)) {
            long stored = sign * (RecordCharge.ofKey(key) + length(value));
            long derived = sign * derivedBytes(map, key, value);
            add(charged, stored, derived);
            add(keyRealm, -stored, -derived);
        }
    }

    /** Returns the URI of the realm that is charged for a change, or gets back what it frees. */
    String chargedRealm(Change change) {
        byte[] value = change.value();
        return chargedRealm(
                change.map(),
                change.key(),
                value == null ? storage.read(change.map(), change.key()) : value);
    }

    /** Returns the URI of the realm that is charged for a tombstone or a concurrent version. */
    String realmOfKey(String map, String key) {
        return chargedRealm(map, key, null);
    }

    private String chargedRealm(String map, String key, byte @Nullable [] value) {
        String owner = ownerOf(map, key);
        try {
            return declarationOf(map).chargedRealm(key, value).orElse(owner);
        } catch (RuntimeException | LinkageError e) {
            LOG.error("Failed to find the realm to charge in {}; charging the owner", map, e);
            return owner;
        }
    }

    /** Returns the bytes that a local change would add, which are negative if it frees some. */
    long growthOf(Change change, boolean isReplicating) {
        String map = change.map();
        String key = change.key();
        byte[] previous = storage.read(map, key);
        boolean hasKey = previous != null || hasMetadata(map, key);
        boolean keepsKey = change.value() != null || (isReplicating && Replica.isReplicated(map));
        long before = hasKey ? recordBytes(map, key, previous) : 0;
        long after = keepsKey ? recordBytes(map, key, change.value()) : 0;
        return after - before;
    }

    private long recordBytes(String map, String key, byte @Nullable [] value) {
        return RecordCharge.ofKey(key) + length(value) + derivedBytes(map, key, value);
    }

    private boolean hasMetadata(String map, String key) {
        return Replica.isReplicated(map) && storage.read(Replica.metadataMap(map), key) != null;
    }

    private static long length(byte @Nullable [] value) {
        return value == null ? 0 : value.length;
    }

    private static long metadataBytes(byte @Nullable [] metadata) {
        return Math.max(0, length(metadata) - TYPICAL_METADATA_BYTES);
    }

    private long derivedBytes(String map, String key, byte @Nullable [] value) {
        try {
            return value == null ? 0 : declarationOf(map).derivedBytes(key, value);
        } catch (RuntimeException | LinkageError e) {
            // Every node counts the same record, so the error would stop the whole cluster.
            LOG.error("Failed to size a record of {}; counting only its stored bytes", map, e);
            return 0;
        }
    }

    StoredMap declarationOf(String map) {
        return declarations.getOrDefault(map, () -> map);
    }

    /** Returns the URI of the realm in a key, or of the master realm if the map is undeclared. */
    private String ownerOf(String map, String key) {
        if (!declarations.containsKey(map)) {
            return MASTER;
        }
        int end = key.indexOf('\0');
        return end < 0 ? key : key.substring(0, end);
    }

    /** Adds the bytes of a commit in progress, or subtracts them if they are negative. */
    void addPending(String realm, long bytes) {
        add(realm, bytes, 0);
    }

    private synchronized void charge(String map, String key, long stored, long derived) {
        add(realmOfKey(map, key), stored, derived);
        byMap.merge(declarations.containsKey(map) ? map : "other", stored + derived, Long::sum);
    }

    private synchronized void add(String realm, long stored, long derived) {
        total -= bytesOf(realm);
        Bytes before = byRealm.getOrDefault(realm, Bytes.NONE);
        var after = new Bytes(before.stored + stored, before.derived + derived);
        if (after.equals(Bytes.NONE)) {
            byRealm.remove(realm);
        } else {
            byRealm.put(realm, after);
        }
        total += bytesOf(realm);
    }

    synchronized long bytesOf(String realm) {
        Bytes bytes = byRealm.getOrDefault(realm, Bytes.NONE);
        return bytes.stored + Math.min(bytes.derived, maxDerivedBytes);
    }

    /** Returns the bytes of each declared map, and those of the remaining maps as {@code other}. */
    synchronized Map<String, Long> bytesByMap() {
        var bytes = new TreeMap<>(byMap);
        declarations.keySet().forEach(map -> bytes.putIfAbsent(map, 0L));
        return bytes;
    }

    synchronized List<String> realms() {
        return List.copyOf(byRealm.keySet());
    }

    synchronized long total() {
        return total;
    }

    @Override
    public void close() {
        registration.close();
    }
}
