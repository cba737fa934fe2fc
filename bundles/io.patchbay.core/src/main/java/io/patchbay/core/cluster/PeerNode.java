package io.patchbay.core.cluster;

import io.patchbay.api.cluster.Node;
import io.patchbay.core.broker.Broker;
import io.patchbay.core.dealer.Dealer;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.runtime.IncrementalTaskQueue;
import io.patchbay.core.runtime.LoopState;
import io.patchbay.core.session.RouterSession;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * A connected node and its routing channels. If any channel fails, all are closed, the node's
 * routes are purged and pending requests fail. Reconnecting creates a new instance. Thread-safe.
 */
final class PeerNode {
    private final PeerNodes peerNodes;
    private final Node node;
    private final AtomicReferenceArray<PeerChannel> channels;
    private final Map<Realm, PeerRealm> remoteRealms = new ConcurrentHashMap<>();
    private int openChannels;
    private volatile boolean reachable;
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
     * reachable.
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

    /** Returns whether all channels are ready for calls and events. */
    boolean isReachable() {
        return reachable;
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
            peerNodes.onPeerReachable(this);
        }
    }

    private synchronized boolean markChannelReady(PeerChannel channel) {
        if (closed) {
            return false;
        }
        if (channel.index == 0) {
            peerNodes.add(this, channel.advertiser);
        }
        reachable = ++openChannels == channels.length();
        return reachable;
    }

    /** Closes all channels and purges the peer's routes after a channel failure. Idempotent. */
    void close() {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            reachable = false;
        }
        peerNodes.remove(this);
        remoteRealms.values().forEach(PeerRealm::close);
        for (int i = 0; i < channels.length(); i++) {
            PeerChannel channel = channels.get(i);
            if (channel != null) {
                channel.close();
            }
        }
        PeerChannel controlChannel = channels.get(0);
        if (controlChannel != null) {
            controlChannel.loop().execute(() -> purgeRoutes(controlChannel.loopState));
        }
    }

    /** Incrementally removes this node's routes from the registries of all realms. */
    private void purgeRoutes(LoopState loopState) {
        IncrementalTaskQueue tasks = loopState.incrementalTasks();
        for (PeerRealm remote : remoteRealms.values()) {
            Dealer dealer = remote.realm().dealer();
            Broker broker = remote.realm().broker();
            tasks.addForEach(
                    dealer.registry().from(1),
                    entry -> dealer.registrations().removeRoute(remote, entry));
            tasks.addForEach(broker.registry().from(1), entry -> broker.removeRoute(remote, entry));
        }
    }
}
