package io.patchbay.core.cluster;

import io.patchbay.core.realm.ClusterPeerView;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.realm.RealmRegistry;
import io.patchbay.core.remote.RegistryEntry;
import io.patchbay.core.remote.RemoteRealm;
import io.patchbay.core.remote.RouteDigest;
import io.patchbay.core.runtime.CopyOnWriteArrays;
import io.patchbay.spi.cluster.Node;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The connected peer nodes. Fans out local route changes to all of them. Thread-safe. */
public final class PeerNodes implements ClusterPeerView {
    /** Bounds the memory for nodes that never return. */
    private static final int MAX_CUT_OFF_NODES = 1_000;

    private static final int PEERS_PER_PERIOD = 10;

    /** Excludes the periodic comparisons, which never end. */
    final LongAdder comparedRetainedEvents = new LongAdder();

    final PeerOutages outages = new PeerOutages(this::closeLog);

    private final Supplier<RealmRegistry> realms;

    /** Those of the connected peers and of the {@link #outages}. */
    private volatile RouteChangeLog[] logs = {};

    private volatile RouteAdvertiser[] advertisers = {};
    private final List<PeerNode> peers = new ArrayList<>();
    private final SequencedMap<String, Node> cutOffNodes = new LinkedHashMap<>();
    private volatile String localNodeName = "";

    /**
     * @param realms supplies the local realms, which are created after this object
     */
    public PeerNodes(Supplier<RealmRegistry> realms) {
        this.realms = realms;
    }

    @Override
    public String localNodeName() {
        return localNodeName;
    }

    public void setLocalNodeName(String name) {
        localNodeName = name;
    }

    synchronized void add(PeerNode peer, RouteAdvertiser advertiser) {
        peers.add(peer);
        advertisers = CopyOnWriteArrays.with(advertisers, advertiser);
    }

    synchronized void addLog(RouteChangeLog log) {
        logs = CopyOnWriteArrays.with(logs, log);
    }

    synchronized void closeLog(RouteChangeLog log) {
        logs = CopyOnWriteArrays.without(logs, log);
        log.close();
    }

    /** Discards what is kept for disconnected peers, because the router is stopping. */
    public void close() {
        outages.close();
    }

    /** Returns the number of peers. */
    synchronized int count() {
        return peers.size();
    }

    /** Lengthens a period for many peers, so that the idle traffic of a node does not grow. */
    synchronized Duration scalePeriod(Duration period) {
        return period.multipliedBy(Math.max(1, Math.ceilDiv(peers.size(), PEERS_PER_PERIOD)));
    }

    /** Describes how far this node has caught up. Empty before the first retained event. */
    public String progress() {
        long count = comparedRetainedEvents.sum();
        return count == 0 ? "" : count + " retained events compared";
    }

    /** Returns whether the node accepts calls, and its routes and retained events have arrived. */
    public synchronized boolean isSynced(Node node) {
        return IntStream.range(0, peers.size())
                .filter(i -> peers.get(i).node().equals(node))
                .anyMatch(i -> peers.get(i).isReachable() && advertisers[i].isCaughtUp());
    }

    /**
     * Returns whether a node has the events that were retained before a {@link System#nanoTime}.
     */
    public synchronized boolean hasRetainedEvents(String node, Realm realm, long nanos) {
        return realm.broker().retainedDigest() == 0
                || IntStream.range(0, peers.size())
                        .filter(i -> peers.get(i).node().name().equals(node))
                        .anyMatch(i -> advertisers[i].retainedEvents().isShared(realm, nanos));
    }

    /** Returns whether the same process of a peer has connected again. */
    synchronized boolean hasSuccessor(PeerNode peer) {
        return peers.stream().anyMatch(other -> other != peer && other.node().equals(peer.node()));
    }

    /** Notifies the realms that the peer can now be queried. */
    void onPeerReachable(PeerNode peer) {
        realms.get().all().forEach(realm -> realm.meta().onNodeReachable(peer.node()));
    }

    void remove(PeerNode peer) {
        drop(peer);
        if (peer.wasCutOff()) {
            rememberCutOff(peer.node());
        }
        if (peer.wasReady()) {
            realms.get()
                    .all()
                    .forEach(realm -> realm.broker().missedEvents().add(peer.node().name(), 0));
        }
        realms.get()
                .all()
                .forEach(realm -> realm.meta().onNodeLost(peer.node(), peer.suspendedFor()));
    }

    private synchronized void rememberCutOff(Node node) {
        cutOffNodes.putIfAbsent(node.name(), node);
        if (cutOffNodes.size() > MAX_CUT_OFF_NODES) {
            cutOffNodes.pollFirstEntry();
        }
    }

    /**
     * Returns whether a node that has connected replaces a process that was cut off. That one may
     * have published until it ended, which it can no longer report.
     */
    synchronized boolean takeUnreportedLoss(Node node) {
        Node previous = cutOffNodes.remove(node.name());
        return previous != null && !previous.equals(node);
    }

    @Override
    public synchronized @Nullable Node node(String name) {
        return peers.stream()
                .map(PeerNode::node)
                .filter(node -> node.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    private synchronized void drop(PeerNode peer) {
        int index = peers.indexOf(peer);
        if (index >= 0) {
            peers.remove(index);
            advertisers = CopyOnWriteArrays.without(advertisers, advertisers[index]);
        }
    }

    @Override
    public void onRouteChanged(Realm realm, RegistryEntry entry, int delta) {
        RouteDigest digest = realm.routeDigest();
        synchronized (digest) {
            digest.add(entry.localRoute(), delta);
            for (RouteChangeLog log : logs) {
                log.add(new RouteChangeLog.Change(realm, entry), delta);
            }
        }
    }

    @Override
    public CompletableFuture<Void> whenRoutesApplied() {
        return CompletableFuture.allOf(
                Arrays.stream(advertisers)
                        .map(advertiser -> advertiser.acknowledgements.whenApplied())
                        .filter(Objects::nonNull)
                        .toArray(CompletableFuture<?>[]::new));
    }

    @Override
    public void onRealmOpened(Realm realm) {
        for (RouteAdvertiser advertiser : advertisers) {
            advertiser.requestSync(realm);
        }
    }

    @Override
    public synchronized void onRealmClosed(Realm realm) {
        peers.forEach(peer -> peer.removeRealm(realm));
    }

    @Override
    public synchronized RemoteRealm[] remoteRealms(Realm realm) {
        return peers.stream().map(peer -> peer.remoteRealm(realm)).toArray(RemoteRealm[]::new);
    }
}
