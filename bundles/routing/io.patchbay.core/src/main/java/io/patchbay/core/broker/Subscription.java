package io.patchbay.core.broker;

import io.patchbay.core.remote.RealmPeers;
import io.patchbay.core.remote.RegistryEntry;
import io.patchbay.core.remote.RouteEntry;
import io.patchbay.core.runtime.CopyOnWriteArrays;
import io.patchbay.core.runtime.LoopState;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.LongConsumer;

/**
 * A subscription to one topic or pattern on this node. Subscribers are grouped by event loop, so
 * that dispatch is lock-free and needs only one task per event loop.
 */
public final class Subscription extends RegistryEntry {
    private static final PerLoopSubscribers[] NONE = new PerLoopSubscribers[0];

    private final Uri topic;
    private volatile PerLoopSubscribers[] groups = NONE;

    private volatile int localSubscriberCount;

    /** Whether event history is enabled, which keeps the subscription alive without subscribers. */
    private volatile boolean historyEnabled;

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

    /** Returns the number of local subscribers. */
    public int subscriberCount() {
        return localSubscriberCount;
    }

    @Override
    public boolean isEmpty() {
        return localSubscriberCount == 0 && !historyEnabled;
    }

    /** Returns whether a history rule has this pattern. */
    public boolean hasHistory() {
        return historyEnabled;
    }

    /** Requires the registry entry lock. */
    void setHistoryEnabled(boolean enabled) {
        historyEnabled = enabled;
    }

    @Override
    public RouteEntry localRoute() {
        return RouteEntry.ofSubscription(match(), topic, hasLocalSessions(), localShardKeys());
    }

    @Override
    public boolean hasLocalSessions() {
        return localSubscriberCount > 0;
    }

    /**
     * Adjusts the number of local subscribers with a shard key. Requires the registry entry lock.
     *
     * @param key the shard key, or {@code null} for none
     * @return whether the set of keys changed and must be advertised
     */
    boolean adjustShardCount(@Nullable String key, int delta, RealmPeers peers) {
        if (key == null) {
            return false;
        }
        SubscriptionShardKeys current = shards;
        if (current == null) {
            shards = current = new SubscriptionShardKeys(pattern(), peers);
        }
        return current.adjust(key, delta);
    }

    /** Returns the shard keys of the local subscribers. Thread-safe. */
    List<String> localShardKeys() {
        SubscriptionShardKeys current = shards;
        return current == null ? List.of() : current.localKeys();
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
     * @param onComplete runs afterwards on the caller's event loop
     */
    public void visit(RouterSession caller, LongConsumer visitor, Runnable onComplete) {
        visit(caller.realm(), groups, 0, visitor, () -> caller.execute(onComplete));
    }

    private static void visit(
            Uri realm,
            PerLoopSubscribers[] groups,
            int next,
            LongConsumer visitor,
            Runnable onComplete) {
        if (next == groups.length) {
            onComplete.run();
            return;
        }
        PerLoopSubscribers group = groups[next];
        Runnable visitRemaining = () -> visit(realm, groups, next + 1, visitor, onComplete);
        group.loopState.execute(realm, () -> group.visit(realm, visitor, visitRemaining));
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
