package io.patchbay.core.cluster;

import io.patchbay.core.realm.Realm;
import io.patchbay.core.remote.PeerRoutes;
import io.patchbay.core.runtime.LoopState;
import io.patchbay.core.runtime.RouterCounters;
import io.patchbay.core.session.RouterSession;
import io.patchbay.spi.cluster.Node;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * A connected node and its routing channels. While they are suspended, the node keeps its routes,
 * but calls fail and its registrations are ignored. If any channel closes, all are closed and all
 * routes are purged; reconnecting then creates a new instance. Thread-safe.
 */
final class PeerNode {
    private final PeerNodes peerNodes;
    private final Node node;
    private final AtomicReferenceArray<PeerChannel> channels;
    private final Map<Realm, PeerRealm> remoteRealms = new ConcurrentHashMap<>();
    private int openChannels;
    private long suspendedSinceNanos;
    private volatile int suspendedChannels;
    private volatile boolean wasReady;
    private volatile boolean closed;

    PeerNode(PeerNodes peerNodes, Node node, int channels) {
        this.peerNodes = peerNodes;
        this.node = node;
        this.channels = new AtomicReferenceArray<>(channels);
    }

    Node node() {
        return node;
    }

    String localNodeName() {
        return peerNodes.localNodeName();
    }

    int channelCount() {
        return channels.length();
    }

    @Nullable PeerChannel channel(int index) {
        return channels.get(index);
    }

    /**
     * Returns the index of the data channel for a session. The choice is stable to preserve message
     * order, and prefers the first channel on the session's event loop so that writes are batched.
     * The control channel is excluded to avoid head-of-line blocking. Valid only while the peer is
     * ready.
     */
    int channelOf(RouterSession session) {
        int dataChannels = channels.length() - 1;
        if (dataChannels == 0) {
            return 0;
        }
        for (int i = 1; i <= dataChannels; i++) {
            PeerChannel channel = channels.get(i);
            if (channel != null && channel.loopState == session.loopState()) {
                return i;
            }
        }
        return 1 + (int) (session.id() % dataChannels);
    }

    /** Returns whether all channels accept events, which a suspended channel buffers. */
    boolean isReady() {
        return wasReady && !closed;
    }

    boolean wasReady() {
        return wasReady;
    }

    /** Returns whether all channels accept calls. */
    boolean isReachable() {
        return isReady() && suspendedChannels == 0;
    }

    boolean isSuspended() {
        return suspendedChannels > 0 && !closed;
    }

    /** Returns whether the node was unreachable when its channels closed. */
    boolean wasCutOff() {
        return suspendedChannels > 0 && closed;
    }

    boolean isClosed() {
        return closed;
    }

    PeerRealm remoteRealm(Realm realm) {
        PeerRealm remoteRealm = remoteRealms.get(realm);
        return remoteRealm == null
                ? remoteRealms.computeIfAbsent(realm, localRealm -> new PeerRealm(this, localRealm))
                : remoteRealm;
    }

    /** Returns the routes that later changes can bring up to date. Runs on the control loop. */
    Map<Realm, PeerRoutes> routesToSave() {
        return remoteRealms.values().stream()
                .filter(PeerRealm::hasCurrentRoutes)
                .collect(Collectors.toMap(PeerRealm::realm, PeerRealm::routes));
    }

    /** Discards the remote view of a realm that was removed locally. */
    void removeRealm(Realm realm) {
        PeerRealm remoteRealm = remoteRealms.remove(realm);
        if (remoteRealm != null) {
            remoteRealm.close();
        }
    }

    /** Adds a channel. Returns {@code false} if its index is in use or this peer is closed. */
    synchronized boolean add(PeerChannel channel) {
        return !closed && channels.compareAndSet(channel.index, null, channel);
    }

    /** Records that a channel has received INIT. Runs on the channel's event loop. */
    void onChannelReady(PeerChannel channel) {
        if (markChannelReady(channel)) {
            onReachable();
        }
    }

    private void onReachable() {
        peerNodes.onPeerReachable(this);
        PeerChannel control = channels.get(0);
        control.loop().execute(control.gaps::reportToPeer);
    }

    /**
     * Counts an event that does not reach this node, and has its subscribers told.
     *
     * @param realm the event's realm, or {@code null} if that no longer exists
     */
    void onEventDropped(RouterCounters counters, @Nullable Realm realm) {
        counters.nodeEventsDropped.increment();
        if (realm != null) {
            realm.broker().missedEvents().add(node.name(), 1);
        }
        PeerChannel control = channels.get(0);
        if (control != null) {
            control.gaps.scheduleReport();
        }
    }

    /** Runs on the channel's event loop. */
    void onChannelSuspended(PeerChannel channel) {
        if (addSuspendedChannels(1) == 1) {
            markSuspended(channel.loop().nanoTime());
            forEachRealmOnControlLoop(PeerRealm::onSuspended);
        }
        remoteRealms.values().forEach(remote -> remote.abortInvocations(channel.index));
    }

    void onChannelResumed() {
        PeerChannel control = channels.get(0);
        if (control == null) {
            addSuspendedChannels(-1);
            return;
        }
        // The peer must not appear synced in between, nor answer while it counts as suspended.
        control.advertiser.expectSyncComplete();
        boolean areAllResumed = addSuspendedChannels(-1) == 0;
        control.loop().execute(() -> control.writer.sendNumbers(FrameType.SYNC_BARRIER));
        if (areAllResumed && isReady()) {
            onReachable();
        }
    }

    /** Runs on the control channel's event loop, after all requested routes have arrived. */
    void onRoutesCurrent(LoopState loopState) {
        if (suspendedChannels == 0) {
            remoteRealms.values().forEach(remote -> remote.onRoutesCurrent(loopState));
        }
    }

    private synchronized int addSuspendedChannels(int delta) {
        int count = suspendedChannels + delta;
        suspendedChannels = count;
        return count;
    }

    private synchronized void markSuspended(long nanos) {
        suspendedSinceNanos = nanos;
    }

    /** Returns for how long the channels have been suspended. */
    synchronized Duration suspendedFor() {
        PeerChannel control = channels.get(0);
        return suspendedChannels == 0 || control == null
                ? Duration.ZERO
                : Duration.ofNanos(control.loop().nanoTime() - suspendedSinceNanos);
    }

    private synchronized boolean markChannelReady(PeerChannel channel) {
        if (closed) {
            return false;
        }
        if (channel.index == 0) {
            peerNodes.add(this, channel.advertiser);
            channel.recovery.startAdvertising();
        }
        wasReady = ++openChannels == channels.length();
        return wasReady;
    }

    /** Closes all channels and purges the peer's routes after a channel failure. Idempotent. */
    void close() {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
        }
        peerNodes.remove(this);
        remoteRealms.values().forEach(PeerRealm::close);
        for (int i = 0; i < channels.length(); i++) {
            PeerChannel channel = channels.get(i);
            if (channel != null) {
                channel.close();
            }
        }
        forEachRealmOnControlLoop(PeerRealm::purgeRoutes);
    }

    private void forEachRealmOnControlLoop(BiConsumer<PeerRealm, LoopState> action) {
        PeerChannel control = channels.get(0);
        if (control != null) {
            Runnable task =
                    () ->
                            remoteRealms
                                    .values()
                                    .forEach(remote -> action.accept(remote, control.loopState));
            control.loop().execute(task);
        }
    }
}
