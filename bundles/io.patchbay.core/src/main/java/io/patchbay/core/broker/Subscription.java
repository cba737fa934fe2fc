package io.patchbay.core.broker;

import io.patchbay.core.remote.RegistryEntry;
import io.patchbay.core.remote.RemoteRealm;
import io.patchbay.core.remote.RouteEntry;
import io.patchbay.core.runtime.CopyOnWriteArrays;
import io.patchbay.core.runtime.LoopState;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * A subscription to one topic or pattern. Subscribers are grouped by event loop, so that dispatch
 * is lock-free and needs only one task per event loop.
 */
public final class Subscription extends RegistryEntry {
    private static final PerLoopSubscribers[] NONE = new PerLoopSubscribers[0];

    private final Uri topic;
    private volatile PerLoopSubscribers[] groups = NONE;

    private volatile int localSubscriberCount;

    /** Whether event history is enabled, which keeps the subscription alive without subscribers. */
    private volatile boolean historyEnabled;

    /** The remote realms that have subscribers. */
    private volatile RemoteRealm[] remoteRealms = RemoteRealm.NONE;

    /** Created lazily for the first shard key. */
    private volatile @Nullable SubscriptionShardKeys shards;

    Subscription(long id, MatchPolicy match, Uri topic) {
        super(id, match, System.currentTimeMillis());
        this.topic = topic;
    }

    @Override
    public Uri uri() {
        return topic;
    }

    @Override
    public List<String> remoteNodes() {
        return Arrays.stream(remoteRealms).map(RemoteRealm::node).sorted().toList();
    }

    /** Returns the number of local subscribers. */
    public int subscriberCount() {
        return localSubscriberCount;
    }

    /** Returns the internal array, which must not be modified. */
    RemoteRealm[] remoteRealms() {
        return remoteRealms;
    }

    @Override
    public boolean isEmpty() {
        return localSubscriberCount == 0 && remoteRealms.length == 0 && !historyEnabled;
    }

    /** Returns whether only routes of disconnected nodes remain. */
    boolean isOrphaned() {
        return localSubscriberCount == 0
                && !historyEnabled
                && Arrays.stream(remoteRealms).allMatch(RemoteRealm::isDisconnected);
    }

    /** Requires the registry entry lock. */
    void setHistoryEnabled(boolean enabled) {
        historyEnabled = enabled;
    }

    @Override
    public RouteEntry localRoute() {
        SubscriptionShardKeys current = shards;
        List<String> keys = current == null ? List.of() : current.localKeys();
        return RouteEntry.ofSubscription(match(), topic, hasLocalSessions(), keys);
    }

    @Override
    public boolean hasLocalSessions() {
        return localSubscriberCount > 0;
    }

    /** Applies a route advertised by another node. Requires the registry entry lock. */
    void applyRouteUpdate(RemoteRealm remoteRealm, RouteEntry route) {
        boolean hasSubscribers = route.count() > 0;
        if (!route.shardKeys().isEmpty() || shards != null) {
            shards().setRemoteKeys(remoteRealm, hasSubscribers ? route.shardKeys() : List.of());
        }
        if (hasSubscribers != hasRouteTo(remoteRealm)) {
            remoteRealms =
                    hasSubscribers
                            ? RemoteRealm.with(remoteRealms, remoteRealm)
                            : RemoteRealm.without(remoteRealms, remoteRealm);
            remoteRealm.digest().add(route, hasSubscribers ? 1 : -1);
        }
    }

    @Override
    public boolean hasRouteTo(RemoteRealm remoteRealm) {
        return Arrays.asList(remoteRealms).contains(remoteRealm);
    }

    /** Requires the registry entry lock. */
    private SubscriptionShardKeys shards() {
        SubscriptionShardKeys current = shards;
        if (current == null) {
            shards = current = new SubscriptionShardKeys();
        }
        return current;
    }

    /**
     * Adjusts the number of local subscribers with a shard key. Requires the registry entry lock.
     *
     * @param key the shard key, or {@code null} for none
     * @return whether the set of keys changed and must be advertised
     */
    boolean adjustShardCount(@Nullable String key, int delta) {
        return key != null && shards().adjust(key, delta);
    }

    /** Returns whether the shard key already exists or there is capacity for it. Thread-safe. */
    boolean acceptsShardKey(String key) {
        SubscriptionShardKeys current = shards;
        return current == null || current.accepts(key);
    }

    /**
     * Returns the shard key for a resource key, or {@code null} if the subscription is not sharded.
     */
    @Nullable String shardOf(String resourceKey) {
        SubscriptionShardKeys current = shards;
        return current == null ? null : current.select(resourceKey);
    }

    /** Adjusts and returns the number of local subscribers. Requires the registry entry lock. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // guarded by the entry lock
    int adjustSubscriberCount(int delta) {
        localSubscriberCount += delta;
        return localSubscriberCount;
    }

    /**
     * Visits the local subscribers on their own event loops, one event loop at a time.
     *
     * @param visitor receives each session ID
     * @param onComplete runs afterwards on the calling event loop
     */
    public void visit(LoopState loopState, LongConsumer visitor, Runnable onComplete) {
        visit(groups, 0, visitor, () -> loopState.loop().execute(onComplete));
    }

    private static void visit(
            PerLoopSubscribers[] groups, int next, LongConsumer visitor, Runnable onComplete) {
        if (next == groups.length) {
            onComplete.run();
            return;
        }
        PerLoopSubscribers group = groups[next];
        Runnable visitGroup =
                () -> {
                    group.visit(visitor);
                    visit(groups, next + 1, visitor, onComplete);
                };
        group.loopState.loop().execute(visitGroup);
    }

    /** Returns the internal array, which must not be modified. */
    PerLoopSubscribers[] groups() {
        return groups;
    }

    void join(Subscriber subscriber) {
        group(subscriber.session.loopState()).add(subscriber);
    }

    void leave(Subscriber subscriber) {
        PerLoopSubscribers group = group(subscriber.session.loopState());
        group.remove(subscriber);
        if (group.isEmpty()) {
            synchronized (this) {
                groups = CopyOnWriteArrays.without(groups, group);
            }
        }
    }

    private PerLoopSubscribers group(LoopState loopState) {
        for (PerLoopSubscribers group : groups) {
            if (group.loopState == loopState) {
                return group;
            }
        }
        return createGroup(loopState);
    }

    private synchronized PerLoopSubscribers createGroup(LoopState loopState) {
        var group = new PerLoopSubscribers(loopState);
        groups = CopyOnWriteArrays.with(groups, group);
        return group;
    }
}
