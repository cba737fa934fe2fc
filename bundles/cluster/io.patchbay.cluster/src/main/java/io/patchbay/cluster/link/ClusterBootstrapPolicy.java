package io.patchbay.cluster.link;

import io.patchbay.cluster.config.ClusterSettings;
import io.patchbay.cluster.config.SeedList;
import io.patchbay.cluster.handshake.HandshakeRequest;
import io.patchbay.spi.cluster.ClusterIdentity;
import io.patchbay.spi.cluster.ClusterIdentity.Claim;
import io.patchbay.spi.cluster.ClusterIdentity.State;
import io.patchbay.spi.cluster.ClusterIdentity.Verdict;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Decides whether a new cluster may be initialized: only if no node that could hold existing data
 * is unreachable, from this node or from any of its peers. Guarded by the lock of {@link
 * ClusterLinkManager}, except for {@link #claim}.
 */
final class ClusterBootstrapPolicy {
    private final Supplier<Optional<ClusterIdentity>> identity;
    private final SeedTracker seeds;
    private boolean isForced;
    private int minimumNodes;

    /**
     * @param identity empty while the store is not loaded
     */
    ClusterBootstrapPolicy(
            ClusterSettings settings,
            SeedList seeds,
            Supplier<Optional<ClusterIdentity>> identity) {
        this.identity = identity;
        this.seeds = new SeedTracker(seeds);
        configure(settings);
    }

    void configure(ClusterSettings settings) {
        this.isForced = settings.forceBootstrap();
        this.minimumNodes = settings.quorum().nodes();
    }

    SeedTracker seeds() {
        return seeds;
    }

    boolean isIdentityLoaded() {
        return identity.get().isPresent();
    }

    /** Until the store is loaded, the claim keeps peers from initializing a cluster. */
    Claim claim() {
        return identity.get()
                .map(ClusterIdentity::claim)
                .orElseGet(() -> new Claim(State.JOINING, ""));
    }

    Verdict negotiate(Claim peer) {
        return identity.get().map(loaded -> loaded.negotiate(peer)).orElse(Verdict.RETRY);
    }

    BootstrapVote vote(HandshakeRequest self, Collection<NodeLink> links) {
        if (claim().state() != State.EMPTY) {
            return BootstrapVote.WAIT;
        }
        if (isForced) {
            return BootstrapVote.FORCE;
        }
        return localBlocker(self, links).isEmpty() ? BootstrapVote.READY : BootstrapVote.WAIT;
    }

    /** See {@link io.patchbay.spi.cluster.Cluster#bootstrapBlocker}. */
    Optional<String> blocker(
            HandshakeRequest self, Collection<NodeLink> links, Set<String> emptyNodes) {
        List<NodeLink> linked = links.stream().filter(link -> link.node() != null).toList();
        List<String> silent = names(linked, link -> !emptyNodes.contains(link.name()));
        Optional<String> unconfirmed = describe("waiting for the replication status of ", silent);
        if (isForced || linked.stream().anyMatch(link -> link.vote() == BootstrapVote.FORCE)) {
            return unconfirmed;
        }
        List<String> waiting = names(linked, link -> link.vote() == BootstrapVote.WAIT);
        String advice =
                "; start the missing nodes, or set bootstrap.force = true if none of them holds data";
        return localBlocker(self, links)
                .map(reason -> reason + advice)
                .or(() -> unconfirmed)
                .or(() -> describe("peers are still waiting for other nodes: ", waiting));
    }

    /**
     * Returns whether this node must refuse to learn its cluster from a node that has dialed it. A
     * forgotten node that has not learned of its removal would supply outdated records.
     */
    boolean mustAwaitSeed(
            HandshakeRequest self, Collection<NodeLink> links, HandshakeRequest peer) {
        return claim().state() == State.EMPTY
                && !isForced
                && !peer.claim().id().isEmpty()
                && !seeds.includes(peer.node().name(), peer.address())
                && !addressesOf(self, links).containsKey(peer.node().name())
                && !seeds.unreached(addressesOf(self, links)).isEmpty();
    }

    /** Returns the addresses of this node and the linked ones, by name. */
    private static Map<String, String> addressesOf(
            HandshakeRequest self, Collection<NodeLink> links) {
        var linked = new HashMap<String, String>();
        linked.put(self.node().name(), self.address());
        for (NodeLink link : links) {
            if (link.node() != null) {
                linked.put(link.name(), link.address());
            }
        }
        return linked;
    }

    private Optional<String> localBlocker(HandshakeRequest self, Collection<NodeLink> links) {
        Map<String, String> linked = addressesOf(self, links);
        var missing = new ArrayList<>(seeds.unreached(linked));
        missing.addAll(names(links, link -> link.node() == null));
        if (missing.isEmpty() && seeds.hasSeeds() && linked.size() < minimumNodes) {
            return Optional.of("fewer than nodes.min = " + minimumNodes + " nodes are linked");
        }
        return describe("no link with ", missing);
    }

    private static List<String> names(Collection<NodeLink> links, Predicate<NodeLink> filter) {
        return links.stream().filter(filter).map(NodeLink::name).toList();
    }

    private static Optional<String> describe(String prefix, List<String> names) {
        return names.isEmpty() ? Optional.empty() : Optional.of(prefix + String.join(", ", names));
    }
}
