package io.patchbay.core.cluster;

import io.patchbay.core.realm.Realm;
import io.patchbay.core.remote.RouteDigest;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Message.Call;
import io.patchbay.wamp.Message.Publish;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.function.Consumer;

/** The local view of one realm on one peer node. Thread-safe. */
public final class RemoteRealm {
    public static final RemoteRealm[] NONE = new RemoteRealm[0];

    private final PeerNode peerNode;
    private final Realm realm;
    private final @Nullable PeerProxySession[] proxies;
    private final RemoteRealm[] singletonArray = {this};
    private final RouteDigest digest = new RouteDigest();
    private volatile boolean closed;

    /** The difference between the peer's digest and the local view at the last comparison. */
    private RouteDigest.Snapshot lastDifference = new RouteDigest.Snapshot(0, 0);

    /** The number of consecutive comparisons with the same difference. */
    private int repeatCount;

    RemoteRealm(PeerNode peerNode, Realm realm) {
        this.peerNode = peerNode;
        this.realm = realm;
        this.proxies = new PeerProxySession[peerNode.channelCount()];
    }

    Realm realm() {
        return realm;
    }

    /** Returns the digest of the routes received from the peer. */
    public RouteDigest digest() {
        return digest;
    }

    /**
     * Compares the peer's digest with the local view. Runs on the control channel's event loop.
     *
     * @return {@code true} exactly when the same mismatch occurs for the second time in a row; the
     *     first may be due to in-flight updates, and repeating a resync would not help
     */
    boolean needsResync(RouteDigest.Snapshot peerDigest) {
        RouteDigest.Snapshot currentDifference = peerDigest.minus(digest.snapshot());
        repeatCount = currentDifference.equals(lastDifference) ? repeatCount + 1 : 1;
        lastDifference = currentDifference;
        return !currentDifference.isZero() && repeatCount == 2;
    }

    /** Returns the name of the peer node. */
    public String node() {
        return peerNode.node().name();
    }

    public String localNodeName() {
        return peerNode.localNodeName();
    }

    public boolean isReachable() {
        return peerNode.isReachable();
    }

    /**
     * Returns whether the peer was lost. A peer that is still connecting is also unreachable, but
     * may already have sent valid routes.
     */
    public boolean isDisconnected() {
        return peerNode.isClosed();
    }

    /**
     * Returns the proxy that forwards the session's messages to the peer, or {@code null} if the
     * peer is unreachable.
     */
    public @Nullable PeerProxySession proxyFor(RouterSession session) {
        return isReachable() ? proxyAt(peerNode.channelOf(session)) : null;
    }

    /** Returns the proxy for a channel index, or {@code null} if the channel is unavailable. */
    @Nullable PeerProxySession proxyAt(int channel) {
        PeerProxySession proxy = proxies[channel];
        return proxy == null || closed ? getOrCreateProxy(channel) : proxy;
    }

    private synchronized @Nullable PeerProxySession getOrCreateProxy(int index) {
        PeerChannel channel = peerNode.channel(index);
        if (closed || channel == null) {
            return null;
        }
        PeerProxySession proxy = proxies[index];
        if (proxy == null) {
            proxies[index] = proxy = new PeerProxySession(channel, realm);
        }
        return proxy;
    }

    /** Ends all proxy sessions, which fails their pending calls. */
    synchronized void close() {
        closed = true;
        for (PeerProxySession proxy : proxies) {
            if (proxy != null) {
                proxy.session().loopState().loop().execute(proxy.session()::end);
            }
        }
    }

    /**
     * Forwards an event to the peer. Runs on the publisher's event loop.
     *
     * @param message the event, with a detached payload
     * @param ordered whether to use the control channel to preserve order across publishers
     */
    public void publish(RouterSession publisher, Publish message, boolean ordered) {
        PeerProxySession proxy =
                isReachable() ? proxyAt(ordered ? 0 : peerNode.channelOf(publisher)) : null;
        if (proxy == null) {
            return;
        }
        int size = message.payload().length();
        Runnable task = () -> proxy.publish(publisher, message);
        if (ordered) {
            proxy.session().loopState().enqueue(publisher, size, task);
        } else {
            proxy.session().loopState().run(publisher, size, task);
        }
    }

    /**
     * Sends a query that the peer router handles itself.
     *
     * @param request the query, with a detached payload
     * @param callback receives the response, or {@code null} if the peer is unreachable; may run on
     *     any thread
     */
    public void query(RouterSession caller, Call request, Consumer<@Nullable Message> callback) {
        PeerChannel channel = peerNode.channel(0);
        if (channel == null || !isReachable()) {
            callback.accept(null);
        } else {
            channel.loopState()
                    .loop()
                    .execute(() -> channel.query(realm, caller.id(), request, callback));
        }
    }

    /** Returns the union of both arrays. */
    public static RemoteRealm[] union(RemoteRealm[] realms, RemoteRealm[] others) {
        RemoteRealm[] all = realms.length == 0 ? others : realms;
        for (RemoteRealm other : others) {
            all = with(all, other);
        }
        return all;
    }

    /** Returns the array with the element added if absent, without modifying the argument. */
    public static RemoteRealm[] with(RemoteRealm[] realms, RemoteRealm remoteRealm) {
        if (realms.length == 0) {
            return remoteRealm.singletonArray;
        }
        if (Arrays.asList(realms).contains(remoteRealm)) {
            return realms;
        }
        RemoteRealm[] grown = Arrays.copyOf(realms, realms.length + 1);
        grown[realms.length] = remoteRealm;
        return grown;
    }

    /** Returns the array with the element removed, without modifying the argument. */
    public static RemoteRealm[] without(RemoteRealm[] realms, RemoteRealm remoteRealm) {
        RemoteRealm[] remaining =
                Arrays.stream(realms)
                        .filter(other -> other != remoteRealm)
                        .toArray(RemoteRealm[]::new);
        return remaining.length == 0
                ? NONE
                : remaining.length == 1 ? remaining[0].singletonArray : remaining;
    }
}
