package io.patchbay.core.cluster;

import io.patchbay.core.broker.Subscription;
import io.patchbay.core.cluster.RouteChangeLog.Change;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.remote.RegistryEntry;
import io.patchbay.core.remote.RouteDigest;
import io.patchbay.core.remote.RouteEntry;
import io.patchbay.core.remote.RouteRegistry;
import io.patchbay.support.memory.MemoryPolicy;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Advertises local routes to one peer: first a snapshot, then incremental updates. Each update
 * carries the entry's state at send time, so rapid changes are coalesced.
 */
final class RouteAdvertiser {
    /** The number of entries processed per event-loop iteration. */
    private static final int BATCH_SIZE = 500;

    final RouteAcknowledgements acknowledgements;

    private final PeerChannel channel;

    /** The unsent changes, each with the sequence number of its first occurrence. */
    private final SequencedMap<Change, Unsent> changes = new LinkedHashMap<>();

    /**
     * The size of the entries that were withdrawn while an earlier change was unsent. No session
     * pays for them, so nothing else limits their number. Guarded by {@link #changes}.
     */
    private long withdrawnBytes;

    /** Whether changes were dropped, and the channel is closing. Guarded by {@link #changes}. */
    private boolean hasOverflowed;

    /** The number of registry snapshots being sent. Confined to the event loop. */
    private int activeSnapshots;

    private final AtomicLong syncRequestsSent = new AtomicLong();

    private volatile long syncRequestsCompleted = -1;

    /** Confined to the event loop. */
    private long syncRequestsReceived;

    private boolean started;

    /** The change up to which all have been sent. Confined to the event loop. */
    private long sentChange;

    /** The change that must be sent before SYNC_COMPLETE. Confined to the event loop. */
    private long barrierChange;

    private record Unsent(long number, long withdrawnBytes) {}

    RouteAdvertiser(PeerChannel channel) {
        this.channel = channel;
        this.acknowledgements = new RouteAcknowledgements(channel);
    }

    /**
     * Queues a route update. Thread-safe, but must be called in the order of each entry's changes.
     *
     * @return the sequence number of the change
     */
    long add(Change change, int delta) {
        boolean isNewSubscription = delta > 0 && change.entry() instanceof Subscription;
        boolean isWithdrawn = !change.entry().hasLocalSessions();
        boolean isFirst;
        long number;
        synchronized (changes) {
            isFirst = changes.isEmpty();
            number = acknowledgements.addChange(isNewSubscription);
            if (hasOverflowed) {
                return number;
            }
            Unsent earlier = changes.putIfAbsent(change, new Unsent(number, 0));
            if (earlier != null && isWithdrawn) {
                onWithdrawn(change, earlier);
            }
        }
        if (isFirst) {
            channel.loop().execute(() -> channel.flow.whenDrained(this::sendChanges));
        }
        return number;
    }

    private void onWithdrawn(Change change, Unsent earlier) {
        long bytes = RouteRegistry.sizeOf(change.entry().uri());
        changes.put(change, new Unsent(earlier.number, bytes));
        withdrawnBytes += bytes - earlier.withdrawnBytes;
        if (withdrawnBytes
                > MemoryPolicy.REMOTE_ROUTES.of(channel.protocol.host.memory().limit())) {
            hasOverflowed = true;
            changes.clear();
            channel.loop().execute(channel::closeSlowConsumer);
        }
    }

    private void sendChanges() {
        List<Change> batch;
        long sentUpTo;
        boolean hasMore;
        synchronized (changes) {
            if (hasOverflowed) {
                return; // a mark would cover the dropped changes
            }
            batch = changes.keySet().stream().limit(BATCH_SIZE).toList();
            for (Change change : batch) {
                withdrawnBytes -= Objects.requireNonNull(changes.remove(change)).withdrawnBytes;
            }
            hasMore = !changes.isEmpty();
            sentUpTo =
                    hasMore
                            ? changes.firstEntry().getValue().number - 1
                            : acknowledgements.lastChange();
        }
        var routes = new ArrayList<RouteEntry>();
        for (int i = 0; i < batch.size(); i++) {
            Change change = batch.get(i);
            routes.add(change.entry().localRoute());
            if (i + 1 == batch.size() || batch.get(i + 1).realm() != change.realm()) {
                channel.writer.sendRoutes(change.realm(), routes);
                routes.clear();
            }
        }
        channel.writer.sendNumbers(
                FrameType.ROUTE_MARK, sentUpTo, channel.protocol.host.clock().nextAfter(0));
        boolean wasBeforeBarrier = sentChange < barrierChange;
        sentChange = sentUpTo;
        if (wasBeforeBarrier) {
            sendSyncCompleteIfDone();
        }
        if (hasMore) {
            channel.flow.whenDrained(() -> channel.loop().execute(this::sendChanges));
        }
    }

    /**
     * Sends all local routes of a realm in batches, and announces its retained events. Thread-safe.
     */
    void scheduleSnapshot(Realm realm) {
        channel.loop().execute(() -> sendSnapshot(realm));
    }

    /** Announces the retained events of a realm whose routes the peer has. Thread-safe. */
    void scheduleRetainedDigest(Realm realm) {
        channel.loop().execute(() -> channel.retainedEvents.announce(realm));
    }

    private void sendSnapshot(Realm realm) {
        activeSnapshots += 2;
        sendEntries(realm, realm.dealer().registry().entries());
        sendEntries(realm, realm.broker().registry().entries());
        channel.retainedEvents.announce(realm);
    }

    private void sendEntries(Realm realm, Iterator<? extends RegistryEntry> entries) {
        channel.sendInBatches(
                realm.uri(),
                () -> {
                    sendBatch(realm, entries);
                    boolean hasMore = entries.hasNext();
                    if (!hasMore) {
                        activeSnapshots--;
                        sendSyncCompleteIfDone();
                    }
                    return hasMore;
                });
    }

    /** Signals that all initial snapshots or changes have been scheduled. Thread-safe. */
    void start() {
        channel.loop().execute(this::onStarted);
    }

    private void onStarted() {
        started = true;
        completeAfterChanges();
    }

    private void sendSyncCompleteIfDone() {
        if (started && activeSnapshots == 0 && sentChange >= barrierChange) {
            channel.writer.sendNumbers(FrameType.SYNC_COMPLETE, syncRequestsReceived);
        }
    }

    /**
     * Handles SYNC_REQUEST. The realm is {@code null} if it does not exist locally. Runs on the
     * event loop.
     */
    void onSyncRequest(@Nullable Realm realm) {
        syncRequestsReceived++;
        if (realm != null) {
            sendSnapshot(realm);
        } else {
            sendSyncCompleteIfDone();
        }
    }

    /**
     * Records that the peer has sent its initial snapshot and served the given number of sync
     * requests.
     */
    void onSyncComplete(long completedRequests) {
        syncRequestsCompleted = completedRequests;
    }

    /**
     * Returns whether the peer's initial snapshot and all requested snapshots have arrived.
     * Thread-safe.
     */
    boolean isSynced() {
        return syncRequestsCompleted == syncRequestsSent.get();
    }

    /** Like {@link #isSynced}, but also covers the retained events. */
    boolean isCaughtUp() {
        return isSynced() && channel.retainedEvents.isSynced();
    }

    RetainedEventExchange retainedEvents() {
        return channel.retainedEvents;
    }

    /** Handles SYNC_BARRIER. Runs on the event loop. */
    void onSyncBarrier() {
        syncRequestsReceived++;
        completeAfterChanges();
    }

    private void completeAfterChanges() {
        synchronized (changes) {
            barrierChange = acknowledgements.lastChange();
        }
        sendSyncCompleteIfDone();
    }

    /** Counts a SYNC_REQUEST or SYNC_BARRIER that is about to be sent. Thread-safe. */
    void expectSyncComplete() {
        syncRequestsSent.incrementAndGet();
    }

    private void sendBatch(Realm realm, Iterator<? extends RegistryEntry> entries) {
        var routes = new ArrayList<RouteEntry>();
        for (int i = 0; i < BATCH_SIZE && entries.hasNext(); i++) {
            RegistryEntry entry = entries.next();
            if (entry.hasLocalSessions()) {
                RouteEntry route = entry.localRoute();
                if (route.count() > 0) {
                    routes.add(route);
                }
            }
        }
        if (!routes.isEmpty()) {
            channel.writer.sendRoutes(realm, routes);
        }
    }

    /**
     * Returns the realm's local route digest, or {@code null} while snapshots or updates are
     * pending. Runs on the event loop.
     */
    RouteDigest.@Nullable Snapshot advertisedDigest(Realm realm) {
        // Prevents a concurrent route change from updating the digest and the queue.
        synchronized (realm.routeDigest()) {
            synchronized (changes) {
                return activeSnapshots == 0 && changes.isEmpty()
                        ? realm.routeDigest().snapshot()
                        : null;
            }
        }
    }

    /** Requests a snapshot of the peer's routes in a realm. Thread-safe. */
    void requestSync(Realm realm) {
        expectSyncComplete();
        channel.loop().execute(() -> channel.writer.sendControl(FrameType.SYNC_REQUEST, realm, 0));
    }
}
