package io.patchbay.store.replication;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.spi.cluster.ClusterIdentity.Claim;
import io.patchbay.spi.cluster.ClusterIdentity.State;
import io.patchbay.spi.cluster.ClusterIdentity.Verdict;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.LocalStore;
import io.patchbay.store.replication.replica.Replica;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * This node's cluster identity and its state transitions. The store commits in call order, so a
 * transition is durable before any record written after it. Thread-safe and non-blocking.
 */
final class StoredClusterIdentity {
    static final String MAP = "local.replication.cluster";
    static final String KEY = "identity";

    private static final Logger LOG = LoggerFactory.getLogger(StoredClusterIdentity.class);
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final Claim JOINING = new Claim(State.JOINING, "");

    /** Allows for clock skew and for the start order of nodes that are set up together. */
    private static final Duration AGE_TOLERANCE = Duration.ofHours(1);

    private final LocalStore local;
    private volatile Claim claim;
    private CompletableFuture<Void> saved = CompletableFuture.completedFuture(null);
    private boolean hasConnectedToPeer;

    StoredClusterIdentity(LocalStore local) {
        this.local = local;
        var disk = new LocalReplicaStorage(local);
        byte[] stored = disk.read(MAP, KEY);
        this.claim = stored == null ? initialClaim(disk) : Claim.decode(new String(stored, UTF_8));
        if (local.damage().isPresent() && (stored == null || claim.state() != State.ESTABLISHED)) {
            claim = JOINING; // the lost commits may have joined a cluster
        } else if (stored == null) {
            save();
        }
    }

    /** Existing records of unknown origin are treated as user data. */
    private static Claim initialClaim(LocalReplicaStorage disk) {
        if (Replica.wasReplicated(disk)) {
            return JOINING; // the identity was lost, and the next peer supplies it
        }
        return Replica.hasRecords(disk) ? new Claim(State.ESTABLISHED, newId(0)) : Claim.EMPTY;
    }

    private static String newId(long createdMillis) {
        return "%012x-%016x".formatted(createdMillis, RANDOM.nextLong());
    }

    private static long createdMillis(Claim claim) {
        return Long.parseLong(claim.id().substring(0, claim.id().indexOf('-')), 16);
    }

    Claim claim() {
        return claim;
    }

    /** Generates the cluster ID. Returns false if this node already knows of a cluster. */
    synchronized boolean tryCreateClusterId() {
        if (claim.state() != State.EMPTY) {
            return false;
        }
        State state = hasConnectedToPeer ? State.ESTABLISHED : State.PROVISIONAL;
        update(new Claim(state, newId(System.currentTimeMillis())));
        LOG.info("Initializing new cluster {}", claim.id());
        return true;
    }

    /** Makes a provisional identity permanent. Returns false if the store rejected the write. */
    synchronized boolean establish() {
        if (claim.state() == State.PROVISIONAL) {
            update(new Claim(State.ESTABLISHED, claim.id()));
        } else if (saved.isCompletedExceptionally()) {
            save();
        }
        return !saved.isCompletedExceptionally();
    }

    /** Records that other nodes may depend on this identity from now on. */
    synchronized void markLinked() {
        hasConnectedToPeer = true;
        establish();
    }

    /** Returns {@code RETRY} if this node must call {@link #discardRecords} to join the peer. */
    synchronized Verdict negotiate(Claim peer) {
        if (claim.id().isEmpty() && !peer.id().isEmpty()) {
            LOG.info("Joining cluster {}", peer.id());
            update(new Claim(State.ESTABLISHED, peer.id()));
        }
        if (peer.id().isEmpty() || peer.id().equals(claim.id())) {
            markLinked();
            return Verdict.ACCEPT;
        }
        if (mustReset(claim, peer)) {
            claim = JOINING;
            return Verdict.RETRY;
        }
        return mustReset(peer, claim) ? Verdict.PEER_MUST_RESET : Verdict.MISMATCH;
    }

    private static boolean mustReset(Claim node, Claim other) {
        if (node.state() != State.PROVISIONAL) {
            return false;
        }
        return other.state() == State.PROVISIONAL
                ? other.id().compareTo(node.id()) < 0
                : createdMillis(other) - createdMillis(node) < AGE_TOLERANCE.toMillis();
    }

    /** Removes all shared records and stores the current claim in one commit. */
    CompletionStage<Void> discardRecords() {
        var changes = new ArrayList<>(List.of(toChange()));
        for (String map : local.maps()) {
            if (Replica.isReplicated(map)) {
                local.map(map).forEach("", (key, value) -> changes.add(Change.remove(map, key)));
            }
        }
        return local.commit(changes);
    }

    private void update(Claim next) {
        claim = next;
        save();
    }

    synchronized CompletionStage<Void> save() {
        saved = local.commit(List.of(toChange())).toCompletableFuture();
        return saved.whenComplete(
                (done, failure) -> {
                    if (failure != null) {
                        LOG.error(
                                "Failed to store the cluster ID; retrying on the next write",
                                failure);
                    }
                });
    }

    private Change toChange() {
        return Change.put(MAP, KEY, claim.encode().getBytes(UTF_8));
    }
}
