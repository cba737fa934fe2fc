package io.patchbay.core.cluster;

import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.realm.RealmRegistry;
import io.patchbay.core.runtime.LoopState;
import io.patchbay.core.session.RouterHost;
import io.patchbay.spi.cluster.ClusterChannel;
import io.patchbay.spi.cluster.ClusterProtocol;
import io.patchbay.spi.cluster.Node;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.Format;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * The entry point of the inter-node routing protocol, which routes a realm's calls and events
 * across the cluster. Thread-safe.
 */
public final class RoutingProtocol implements ClusterProtocol {
    /** One control channel, plus data channels for calls and events. */
    private static final int CHANNELS = 3;

    final RouterHost host;

    final RealmRegistry realms;

    final PeerNodes peerNodes;
    private final Map<Node, PeerNode> peers = new HashMap<>();

    /** Completes when all fetches of retained events that are queued for a realm have ended. */
    private final Map<Uri, CompletableFuture<Void>> retainedFetches = new ConcurrentHashMap<>();

    public RoutingProtocol(RouterHost host, RealmRegistry realms, PeerNodes peerNodes) {
        this.host = host;
        this.realms = realms;
        this.peerNodes = peerNodes;
    }

    @Override
    public String name() {
        return "routes";
    }

    @Override
    public int channels() {
        return CHANNELS;
    }

    @Override
    public ConnectionHandler open(ClusterChannel connection, Node node, int index) {
        LoopState loopState = host.acquireLoop(connection.loop());
        PeerChannel channel = add(connection, node, index, loopState);
        if (index == 0) {
            channel.recovery.onChannelOpened();
        }
        channel.writer.sendInit(
                host.serializers().stream().map(Format::name).collect(Collectors.joining(" ")));
        return channel;
    }

    /**
     * Adds a channel to its peer. A duplicate index means that the peer has reconnected, so its old
     * channels are closed.
     */
    private synchronized PeerChannel add(
            ClusterChannel connection, Node node, int index, LoopState loopState) {
        PeerNode existing = peers.get(node);
        if (existing != null) {
            var channel = new PeerChannel(this, existing, index, connection, loopState);
            if (existing.add(channel)) {
                return channel;
            }
            existing.close();
        }
        var peer = new PeerNode(peerNodes, node, CHANNELS);
        peers.put(node, peer);
        var channel = new PeerChannel(this, peer, index, connection, loopState);
        peer.add(channel);
        return channel;
    }

    void onChannelClosed(PeerNode peer, LoopState loop) {
        synchronized (this) {
            peers.remove(peer.node(), peer);
        }
        host.releaseLoop(loop);
    }

    /**
     * Starts a fetch of retained events after the realm's earlier ones.
     *
     * @param turn completes when the next fetch may start
     */
    void afterEarlierFetches(Uri realm, CompletableFuture<Void> turn, Runnable start) {
        var allEnded = new CompletableFuture<Void>();
        CompletableFuture<Void> earlier = retainedFetches.put(realm, allEnded);
        var unused =
                Objects.requireNonNullElse(earlier, CompletableFuture.<Void>completedFuture(null))
                        .thenRun(start)
                        .runAfterBoth(turn, () -> retainedFetches.remove(realm, allEnded))
                        .whenComplete((done, failure) -> allEnded.complete(null));
    }

    /** Returns the realm with the given {@link Realm#clusterName}, or {@code null}. */
    @Nullable Realm realm(Uri name) {
        return realms.findByClusterName(name);
    }

    /**
     * Returns a local serializer with one of the names, preferring any other to JSON, or {@code
     * null} if there is none.
     */
    @Nullable Format commonFormat(Set<String> names) {
        return host.serializers().stream()
                .filter(format -> names.contains(format.name()))
                .max(Comparator.comparing(format -> !format.name().equals("json")))
                .orElse(null);
    }
}
