package io.patchbay.core.cluster;

import io.patchbay.core.dealer.RemoteDealer;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.remote.RemoteRealm;
import io.patchbay.core.remote.RouteDigest;
import io.patchbay.core.session.RequestTrace;
import io.patchbay.core.session.RouterSession;
import io.patchbay.spi.traffic.TraceStep;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Message.Call;
import io.patchbay.wamp.Message.Publish;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/** A realm on a peer node, reached through one proxy session per channel. Thread-safe. */
final class PeerRealm implements RemoteDealer {

    private final PeerNode peerNode;
    private final Realm realm;
    private final @Nullable PeerForwardingSession[] proxies;
    private final RemoteRealm[] singletonArray = {this};
    private final RouteDigest digest = new RouteDigest();
    private volatile boolean closed;

    /** The difference between the peer's digest and the local view at the last comparison. */
    private RouteDigest.Snapshot lastDifference = new RouteDigest.Snapshot(0, 0);

    /** The number of consecutive comparisons with the same difference. */
    private int repeatCount;

    PeerRealm(PeerNode peerNode, Realm realm) {
        this.peerNode = peerNode;
        this.realm = realm;
        this.proxies = new PeerForwardingSession[peerNode.channelCount()];
    }

    Realm realm() {
        return realm;
    }

    @Override
    public RouteDigest digest() {
        return digest;
    }

    /** Compares the peer's digest with the local view. Runs on the control channel's event loop. */
    void recordPeerDigest(RouteDigest.Snapshot peerDigest) {
        RouteDigest.Snapshot difference = peerDigest.minus(digest.snapshot());
        repeatCount = difference.equals(lastDifference) ? repeatCount + 1 : 1;
        lastDifference = difference;
    }

    /**
     * Returns whether the same mismatch has occurred exactly twice in a row. The first may be due
     * to in-flight updates, and repeating a resync would not help.
     */
    boolean needsResync() {
        return !lastDifference.isZero() && repeatCount == 2;
    }

    @Override
    public String node() {
        return peerNode.node().name();
    }

    @Override
    public String localNodeName() {
        return peerNode.localNodeName();
    }

    @Override
    public boolean isReachable() {
        return peerNode.isReachable();
    }

    @Override
    public boolean isDisconnected() {
        return peerNode.isClosed() || peerNode.isSuspended();
    }

    @Override
    public boolean isSuspended() {
        return peerNode.isSuspended();
    }

    /** Fails the calls forwarded over a channel. Runs on that channel's event loop. */
    void abortInvocations(int channel) {
        PeerForwardingSession proxy = proxies[channel];
        if (proxy != null) {
            proxy.abortInvocations();
        }
    }

    @Override
    public @Nullable PeerForwardingSession proxyFor(RouterSession session) {
        return isReachable() ? proxyAt(peerNode.channelOf(session)) : null;
    }

    /** Returns the proxy for a channel index, or {@code null} if the channel is unavailable. */
    @Nullable PeerForwardingSession proxyAt(int channel) {
        PeerForwardingSession proxy = proxies[channel];
        return proxy == null || closed ? getOrCreateProxy(channel) : proxy;
    }

    private synchronized @Nullable PeerForwardingSession getOrCreateProxy(int index) {
        PeerChannel channel = peerNode.channel(index);
        if (closed || channel == null) {
            return null;
        }
        PeerForwardingSession proxy = proxies[index];
        if (proxy == null) {
            proxies[index] = proxy = new PeerForwardingSession(channel, realm);
        }
        return proxy;
    }

    /** Ends all proxy sessions, which fails their pending calls. */
    synchronized void close() {
        closed = true;
        for (PeerForwardingSession proxy : proxies) {
            if (proxy != null) {
                proxy.session.loop().execute(proxy::close);
            }
        }
    }

    @Override
    public void publish(RouterSession publisher, Publish message, boolean ordered) {
        PeerForwardingSession proxy =
                peerNode.isReady() ? proxyAt(ordered ? 0 : peerNode.channelOf(publisher)) : null;
        if (proxy == null) {
            peerNode.onEventDropped(publisher.counters(), realm);
            realm.policy().monitor().onDropped();
            RequestTrace.ofForwarded(realm.policy(), message)
                    .nodeStep(TraceStep.Kind.DROPPED, node(), "the node is not connected");
            return;
        }
        int size = message.payload().length();
        Runnable task = () -> proxy.publish(publisher, message);
        if (ordered) {
            proxy.session.loopState().enqueue(publisher, size, task);
        } else {
            proxy.session.handOff(publisher, size, task);
        }
    }

    @Override
    public void query(RouterSession caller, Call request, Consumer<@Nullable Message> callback) {
        PeerChannel channel = peerNode.channel(0);
        if (channel == null || !peerNode.isReady()) {
            callback.accept(null);
        } else {
            channel.loop().execute(() -> channel.query(realm, caller.id(), request, callback));
        }
    }

    @Override
    public RemoteRealm[] asArray() {
        return singletonArray;
    }
}
