package io.patchbay.core.broker;

import io.patchbay.core.remote.RemoteRealm;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The shard keys of one subscription. Rendezvous hashing maps a resource key to the same shard on
 * all nodes; adding or removing a shard remaps only that shard's resources. Writes require the
 * registry entry lock; reads are thread-safe.
 *
 * <p>Specification: Advanced Profile, "Sharded Subscription".
 */
final class SubscriptionShardKeys {
    /**
     * Bounded because each event is hashed against every key, and all keys are advertised to every
     * node.
     */
    static final int MAX_KEYS = 1000;

    private final Map<String, Integer> localCounts = new TreeMap<>();
    private final Map<RemoteRealm, List<String>> remoteKeys = new HashMap<>();
    private volatile List<String> allKeys = List.of();

    List<String> localKeys() {
        synchronized (localCounts) {
            return List.copyOf(localCounts.keySet());
        }
    }

    /** Returns whether the key already exists or there is capacity for it. */
    boolean accepts(String key) {
        List<String> snapshot = allKeys;
        return snapshot.size() < MAX_KEYS || snapshot.contains(key);
    }

    /**
     * Adjusts the number of local subscribers with the key.
     *
     * @return whether the set of local keys changed
     */
    boolean adjust(String key, int delta) {
        synchronized (localCounts) {
            int before = localCounts.size();
            localCounts.merge(key, delta, Integer::sum);
            localCounts.remove(key, 0);
            update();
            return localCounts.size() != before;
        }
    }

    /** Replaces the keys advertised by another node. */
    void setRemoteKeys(RemoteRealm remoteRealm, List<String> keys) {
        synchronized (localCounts) {
            if (keys.isEmpty()) {
                remoteKeys.remove(remoteRealm);
            } else {
                remoteKeys.put(remoteRealm, keys);
            }
            update();
        }
    }

    private void update() {
        var union = new TreeSet<String>(localCounts.keySet());
        remoteKeys.values().forEach(union::addAll);
        allKeys = new ArrayList<>(union);
    }

    /** Returns the shard key for a resource key, or {@code null} if there are no shards. */
    @Nullable String select(String resourceKey) {
        String chosen = null;
        long highest = Long.MIN_VALUE;
        for (String key : allKeys) {
            long weight = weight(key, resourceKey);
            if (chosen == null || weight > highest) {
                chosen = key;
                highest = weight;
            }
        }
        return chosen;
    }

    /** Computes the rendezvous weight, which must be identical on all nodes. */
    private static long weight(String key, String resourceKey) {
        long hash =
                (key.hashCode() * 0x9e3779b97f4a7c15L)
                        ^ (resourceKey.hashCode() * 0xd6e8feb86659fd93L);
        hash = (hash ^ hash >>> 32) * 0xd6e8feb86659fd93L;
        return hash ^ hash >>> 32;
    }
}
