package io.patchbay.cluster.link;

import io.patchbay.api.cluster.ClusterIdentity;
import io.patchbay.api.cluster.ClusterIdentity.Claim;
import io.patchbay.api.cluster.ClusterIdentity.State;
import io.patchbay.api.cluster.ClusterIdentity.Verdict;
import io.patchbay.cluster.config.Seeds;
import io.patchbay.cluster.handshake.HandshakeRequest;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Decides whether a new cluster may be initialized: only if no node that could hold existing data
 * is unreachable, from this node or from any of its peers. Guarded by the lock of {@link
 * ClusterLinkManager}, except for {@link #claim}.
 */
public final class ClusterBootstrapPolicy {
    private final Supplier<Optional<ClusterIdentity>> identity;
    private final SeedTracker seeds;
    private final boolean isForced;
    private final int minimumNodes;

    /**
     * @param identity empty while the store is not loaded
     */
    public ClusterBootstrapPolicy(
            Seeds seeds,
            boolean isForced,
            int minimumNodes,
            Supplier<Optional<ClusterIdentity>> identity) {
        this.identity = identity;
        this.seeds = new SeedTracker(seeds);
        this.isForced = isForced;
        this.minimumNodes = minimumNodes;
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

    BootstrapVote vote(HandshakeRequest self, Collection<Link> links) {
        if (claim().state() != State.EMPTY) {
            return BootstrapVote.WAIT;
        }
        if (isForced) {
            return BootstrapVote.FORCE;
        }
        return localBlocker(self, links).isEmpty() ? BootstrapVote.READY : BootstrapVote.WAIT;
    }

    /** See {@link io.patchbay.api.cluster.Cluster#bootstrapBlocker}. */
    Optional<String> blocker(
            HandshakeRequest self, Collection<Link> links, Set<String> emptyNodes) {
        List<Link> linked = links.stream().filter(link -> link.node() != null).toList();
        Optional<String> unconfirmed =
                describe(
                        "waiting for the replication status of ",
                        names(linked, link -> !emptyNodes.contains(link.name())));
        if (isForced || linked.stream().anyMatch(link -> link.vote() == BootstrapVote.FORCE)) {
            return unconfirmed;
        }
        List<String> waiting = names(linked, link -> link.vote() == BootstrapVote.WAIT);
        return localBlocker(self, links)
                .map(
                        reason ->
                                reason
                                        + "; start the missing nodes, or set bootstrap.force = true if none of them holds data")
                .or(() -> unconfirmed)
                .or(() -> describe("peers are still waiting for other nodes: ", waiting));
    }

    private Optional<String> localBlocker(HandshakeRequest self, Collection<Link> links) {
        var linked = new HashMap<String, String>();
        linked.put(self.node().name(), self.address());
        for (Link link : links) {
            if (link.node() != null) {
                linked.put(link.name(), link.address());
            }
        }
        var missing = new ArrayList<>(seeds.unreached(linked));
        missing.addAll(names(links, link -> link.node() == null));
        if (missing.isEmpty() && seeds.hasSeeds() && linked.size() < minimumNodes) {
            return Optional.of("fewer than nodes.min = " + minimumNodes + " nodes are linked");
        }
        return describe("no link with ", missing);
    }

    private static List<String> names(Collection<Link> links, Predicate<Link> filter) {
        return links.stream().filter(filter).map(Link::name).toList();
    }

    private static Optional<String> describe(String prefix, List<String> names) {
        return names.isEmpty() ? Optional.empty() : Optional.of(prefix + String.join(", ", names));
    }
}
