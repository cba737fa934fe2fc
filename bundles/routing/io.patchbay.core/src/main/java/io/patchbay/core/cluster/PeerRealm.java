package io.patchbay.core.cluster;

import io.patchbay.core.broker.Broker;
import io.patchbay.core.dealer.Dealer;
import io.patchbay.core.dealer.RemoteDealer;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.remote.PeerRoutes;
import io.patchbay.core.remote.RouteDigest;
import io.patchbay.core.remote.RouteEntry;
import io.patchbay.core.runtime.LoopState;
import io.patchbay.core.session.RequestTrace;
import io.patchbay.core.session.RouterSession;
import io.patchbay.spi.traffic.TraceStep;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.wamp.Ids;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Message.Call;
import io.patchbay.wamp.Message.Publish;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/** A realm on a peer node, reached through one proxy session per channel. Thread-safe. */
final class PeerRealm implements RemoteDealer {
    /** The size of a pending query with its timer and callbacks. */
    private static final int QUERY_BYTES = 1024;

    /** Callers are paused while the unanswered queries of the realm exceed this. */
    private static final int MAX_UNANSWERED_BYTES = 1 << 20;

    /** Is charged for the answers to the peer's queries that wait for room on a channel. */
    final MemoryAccount answerMemory;

    private final PeerNode peerNode;
    private final Realm realm;
    private final MemoryAccount queryMemory;
    private final @Nullable PeerForwardingSession[] proxies;
    private volatile boolean closed;
    private volatile PeerRoutes routes;

    /** Collects the snapshot of a resync, and then takes the place of {@link #routes}. */
    private volatile @Nullable PeerRoutes replacement;

    // The remaining fields are confined to the control channel's event loop.

    private boolean isAdvertising;

    /** Whether a snapshot is adding the routes that did not fit. */
    private boolean isRefilling;

    /** Whether the registry must be updated from the routes once they are current. */
    private boolean needsRefresh;

    /** The difference between the peer's digest and the local view at the last comparison. */
    private RouteDigest.Snapshot lastDifference = new RouteDigest.Snapshot(0, 0);

    /** The number of consecutive comparisons with the same difference. */
    private int repeatCount;

    PeerRealm(PeerNode peerNode, Realm realm) {
        this.peerNode = peerNode;
        this.realm = realm;
        this.queryMemory = realm.policy().memory().openUnsheddable("the queries to a node");
        this.answerMemory = realm.policy().memory().openUnsheddable("the answers to a node");
        this.proxies = new PeerForwardingSession[peerNode.channelCount()];
        this.routes = newRoutes();
    }

    Realm realm() {
        return realm;
    }

    private PeerRoutes newRoutes() {
        return new PeerRoutes(realm.policy().memory(), peerNode.node().name());
    }

    @Override
    public PeerRoutes routes() {
        return routes;
    }

    @Override
    public void releaseMemory() {
        routes.releaseMemory();
        discardReplacement();
    }

    private void discardReplacement() {
        PeerRoutes unfinished = replacement;
        if (unfinished != null) {
            unfinished.releaseMemory();
        }
    }

    /**
     * Applies a route. Runs on the control channel's event loop.
     *
     * @return {@code false} if there is no memory for it
     */
    boolean apply(RouteEntry route) {
        startAdvertising();
        // Conflicts with a local callee must be found again after an outage. The callee's own
        // charge bounds these routes.
        boolean isRequired =
                route.isRegistration() && realm.dealer().registrations().hasLocalCallees(route);
        boolean isRecorded = routes.apply(route, isRequired);
        PeerRoutes next = replacement;
        if (next != null) {
            isRecorded = next.apply(route, isRequired);
        }
        if (route.isRegistration()) {
            // The registry ignores a suspended peer, and this object may be newer than the outage.
            needsRefresh |= isSuspended();
            realm.dealer().registrations().applyRouteUpdate(this, route);
        }
        return isRecorded;
    }

    private void startAdvertising() {
        if (!isAdvertising) {
            isAdvertising = true;
            realm.addAdvertisingRealm(this);
        }
    }

    /**
     * Prepares for a snapshot. It replaces the routes, unless they are incomplete: there may be no
     * room for a copy then. Runs on the control channel's event loop.
     */
    void startResync() {
        if (!routes.isComplete()) {
            isRefilling = true;
            routes.startRefill();
            return;
        }
        setReplacement(newRoutes());
    }

    private void setReplacement(PeerRoutes next) {
        replacement = next;
        if (closed) {
            discardReplacement();
        }
    }

    /** Returns whether the peer has sent routes, and no snapshot has to repair them. */
    boolean hasCurrentRoutes() {
        return isAdvertising && replacement == null && routes.isComplete();
    }

    /**
     * Takes over the routes from before an outage. They are used once the changes have arrived.
     * Runs on the control channel's event loop.
     */
    void restore(PeerRoutes saved) {
        setReplacement(saved.transfer());
        startAdvertising();
    }

    /**
     * Removes the peer's callees from the registry. The routes stay, so that the peer need not send
     * them again if it resumes. Runs on the control channel's event loop.
     */
    void onSuspended(LoopState loopState) {
        needsRefresh = true;
        refreshRegistrations(loopState);
    }

    /**
     * Ends a resync or an outage. Conflicts are resolved only now, because a stale route must not
     * supersede a callee that has moved to this node. Runs on the control channel's event loop.
     */
    void onRoutesCurrent(LoopState loopState) {
        if (isRefilling) {
            isRefilling = false;
            routes.endRefill();
        }
        PeerRoutes next = replacement;
        if (next != null) {
            PeerRoutes previous = routes;
            routes = next;
            replacement = null;
            previous.releaseMemory();
            needsRefresh = true;
        }
        if (needsRefresh) {
            needsRefresh = false;
            refreshRegistrations(loopState);
        }
    }

    /** Discards the routes of a peer that has closed. Runs on the control channel's event loop. */
    void purgeRoutes(LoopState loopState) {
        realm.broker()
                .missedEvents()
                .remember(
                        node(),
                        routes.subscriptions(),
                        loopState.executorOf(realm.uri()).nanoTime());
        realm.removeAdvertisingRealm(this);
        routes.registrations().releaseMemory();
        discardReplacement();
        refreshRegistrations(loopState);
    }

    private void refreshRegistrations(LoopState loopState) {
        if (isAdvertising) {
            Dealer dealer = realm.dealer();
            loopState
                    .incrementalTasks()
                    .forEach(
                            realm.uri(),
                            dealer.registry().entries(),
                            entry -> dealer.registrations().refresh(this, entry));
        }
    }

    /**
     * Compares the peer's digest with the local view and returns whether to resync. That is so if
     * the same mismatch has occurred exactly twice in a row: the first may be due to in-flight
     * updates, and repeating a resync would not help. Incomplete routes are resynced when there is
     * room for more. Runs on the control channel's event loop.
     */
    boolean needsResync(RouteDigest.Snapshot peerDigest) {
        if (replacement != null || isRefilling) {
            return false;
        }
        RouteDigest.Snapshot difference = peerDigest.minus(routes.digest().snapshot());
        if (!routes.isComplete()) {
            return routes.canRefill(difference.count());
        }
        repeatCount = difference.equals(lastDifference) ? repeatCount + 1 : 1;
        lastDifference = difference;
        return !difference.isZero() && repeatCount == 2;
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
                proxy.channel.loop().execute(proxy::close);
            }
        }
    }

    @Override
    public void publish(RouterSession publisher, Publish message, boolean ordered) {
        PeerForwardingSession proxy =
                peerNode.isReady() ? proxyAt(ordered ? 0 : peerNode.channelOf(publisher)) : null;
        if (proxy == null) {
            forwardRetained(publisher, message);
            peerNode.onEventDropped(publisher.counters(), realm);
            realm.policy().monitor().onDropped(1);
            RequestTrace.ofForwarded(realm.policy(), message)
                    .nodeStep(TraceStep.Kind.DROPPED, node(), "the node is not connected");
        } else {
            proxy.handOff(publisher, message, ordered);
        }
    }

    /**
     * Keeps the retained events of a peer current while its data channels connect, because they
     * have been announced already. Delivery on the control channel could break the order.
     */
    private void forwardRetained(RouterSession publisher, Publish message) {
        Publish retained = Broker.toRetainOnly(message);
        PeerForwardingSession control = retained == null ? null : proxyAt(0);
        if (retained != null && control != null) {
            control.handOff(publisher, retained, false);
        }
    }

    @Override
    public void query(RouterSession caller, Call request, Consumer<@Nullable Message> callback) {
        query(0, caller, request, callback);
    }

    @Override
    public void queryAfterEvents(
            RouterSession caller, Call request, Consumer<@Nullable Message> callback) {
        query(peerNode.channelOf(caller), caller, request, callback);
    }

    private void query(
            int index, RouterSession caller, Call request, Consumer<@Nullable Message> callback) {
        PeerChannel channel = peerNode.channel(index);
        if (channel == null || !peerNode.isReady()) {
            callback.accept(null);
            return;
        }
        // The query outlives its call if another node answers first, or the call times out.
        long bytes = QUERY_BYTES + request.heapSize();
        queryMemory.reserve(bytes);
        Runnable releaseCaller = caller.memory().account().retain();
        boolean pauses = queryMemory.bytes() > MAX_UNANSWERED_BYTES;
        if (pauses) {
            caller.pause();
        }
        Consumer<@Nullable Message> onAnswered =
                response -> {
                    queryMemory.adjust(-bytes);
                    releaseCaller.run();
                    if (pauses) {
                        caller.resumeLater();
                    }
                    callback.accept(response);
                };
        channel.loopState.execute(
                realm.uri(), () -> channel.query(realm, caller.id(), request, false, onAnswered));
    }

    @Override
    public void longPoll(Call request, Consumer<@Nullable Message> callback) {
        PeerChannel channel = peerNode.channel(0);
        if (channel == null || !peerNode.isReady()) {
            callback.accept(null);
        } else {
            channel.loopState.execute(
                    realm.uri(), () -> channel.query(realm, Ids.random(), request, true, callback));
        }
    }
}
