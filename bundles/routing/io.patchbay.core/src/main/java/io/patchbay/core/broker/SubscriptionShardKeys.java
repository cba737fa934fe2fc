package io.patchbay.core.broker;

import io.patchbay.core.registry.UriPattern;
import io.patchbay.core.remote.RealmPeers;
import io.patchbay.core.remote.RemoteRealm;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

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

    private final UriPattern pattern;
    private final RealmPeers peers;
    private final Map<String, Integer> localCounts = new TreeMap<>();
    private volatile List<String> localKeys = List.of();

    SubscriptionShardKeys(UriPattern pattern, RealmPeers peers) {
        this.pattern = pattern;
        this.peers = peers;
    }

    List<String> localKeys() {
        return localKeys;
    }

    /** Returns whether the key already exists on any node or there is capacity for it. */
    static boolean accepts(
            String key, UriPattern pattern, List<String> localKeys, RealmPeers peers) {
        var keys = new HashSet<>(localKeys);
        for (RemoteRealm peer : peers.advertisingRealms()) {
            keys.addAll(peer.routes().subscriptions().shardKeys(pattern));
        }
        return keys.size() < MAX_KEYS || keys.contains(key);
    }

    /**
     * Adjusts the number of local subscribers with the key.
     *
     * @return whether the set of local keys changed
     */
    boolean adjust(String key, int delta) {
        localCounts.merge(key, delta, Integer::sum);
        localCounts.remove(key, 0);
        boolean hasChanged = localCounts.size() != localKeys.size();
        if (hasChanged) {
            localKeys = List.copyOf(localCounts.keySet());
        }
        return hasChanged;
    }

    /** Returns the shard key for a resource key, or {@code null} if there are no shards. */
    @Nullable String select(String resourceKey) {
        String chosen = select(resourceKey, null, localKeys);
        for (RemoteRealm peer : peers.advertisingRealms()) {
            chosen = select(resourceKey, chosen, peer.routes().subscriptions().shardKeys(pattern));
        }
        return chosen;
    }

    /** Breaks ties by key, because the nodes see the lists in different orders. */
    private static @Nullable String select(
            String resourceKey, @Nullable String bestSoFar, List<String> keys) {
        String chosen = bestSoFar;
        long highest = chosen == null ? Long.MIN_VALUE : weight(chosen, resourceKey);
        for (String key : keys) {
            long weight = weight(key, resourceKey);
            if (chosen == null
                    || weight > highest
                    || (weight == highest && key.compareTo(chosen) < 0)) {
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
