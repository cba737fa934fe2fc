package io.patchbay.core.connection;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.realm.RealmRegistry;
import io.patchbay.spi.cluster.Cluster;
import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.support.health.CatchUpGate;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Decides whether this node serves clients: only while it is not isolated, and has received the
 * records and routes of the other nodes since it was last out of contact. The master realm is
 * exempt, because operators need it to repair a node. Thread-safe.
 */
public final class ServingGate {
    /** The ABORT or GOODBYE message used while this node is isolated. */
    public static final String ISOLATED =
            "this node is isolated: too few cluster nodes are reachable";

    /** The message for clients while this node is being decommissioned. */
    public static final String LEAVING = "this node is leaving the cluster";

    private static final String DISCOVERING = "this node is looking for other nodes";
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(20);

    /** The cluster service, and what is needed to catch up with its nodes. */
    private record Binding(
            Cluster cluster,
            Predicate<Node> isSynced,
            Supplier<String> progress,
            EventLoopExecutor loop) {}

    private final RealmRegistry realms;
    private volatile CatchUpGate catchUp = new CatchUpGate(System::nanoTime);
    private volatile boolean isIsolated;
    private volatile boolean isLeaving;
    private @Nullable Binding binding;
    private boolean isCheckScheduled;

    /** Completed at the next opening or isolation, either of which ends the wait of a login. */
    private CompletableFuture<Boolean> decision = new CompletableFuture<>();

    ServingGate(RealmRegistry realms) {
        this.realms = realms;
    }

    /**
     * Closes the gate until this node has caught up with the nodes of a new cluster service.
     *
     * @param isSynced whether the records and routes of a node have been received
     * @param progress see {@link CatchUpGate#setProgress}
     * @param loop runs the checks while the gate is closed
     */
    public synchronized void bind(
            Cluster cluster,
            Predicate<Node> isSynced,
            Supplier<String> progress,
            EventLoopExecutor loop) {
        binding = new Binding(cluster, isSynced, progress, loop);
        catchUp.close(DISCOVERING);
    }

    /** Keeps the current state until another service is bound or the bundle is removed. */
    public synchronized void unbind(Cluster cluster) {
        if (binding != null && binding.cluster().equals(cluster)) {
            binding = null;
        }
    }

    /** Opens the gate, which only the cluster bundle could otherwise do. */
    public void onClusterAbsent() {
        catchUp = new CatchUpGate(System::nanoTime);
        isIsolated = false;
        isLeaving = false;
        update();
    }

    /** Evaluates the gate. Must be called after each change of the cluster's membership. */
    public void update() {
        CompletableFuture<Boolean> decided;
        synchronized (this) {
            if (binding != null) {
                evaluate(binding);
            }
            if (!isDecided()) {
                scheduleCheck();
                return;
            }
            decided = decision;
            decision = new CompletableFuture<>();
        }
        decided.complete(true);
    }

    private void evaluate(Binding bound) {
        Cluster cluster = bound.cluster();
        // Read before the nodes, which are incomplete as long as either holds.
        boolean isDiscovering = cluster.isDiscovering();
        boolean isCutOff = cluster.isIsolated();
        var peers = new HashMap<String, Node>();
        cluster.reachableNodes().forEach(node -> peers.put(node.name(), node));
        peers.remove(cluster.self().name());

        if (isCutOff) {
            catchUp.close(ISOLATED);
        } else if (isDiscovering) {
            catchUp.close(DISCOVERING);
        } else if (!peers.isEmpty() && !realms.areLoaded()) {
            // The routes of a realm are requested only when it opens.
            catchUp.close("this node has not loaded its realms yet");
        } else {
            catchUp.setProgress(bound.progress().get());
            catchUp.update(
                    peers.keySet(),
                    name -> bound.isSynced().test(peers.get(name)),
                    cluster.minimumNodes());
        }
        isIsolated = isCutOff;
        isLeaving = cluster.isLeaving(cluster.self().name());
    }

    private boolean isDecided() {
        return isIsolated || catchUp.isOpen();
    }

    private void scheduleCheck() {
        if (binding != null && !isCheckScheduled) {
            isCheckScheduled = true;
            binding.loop().schedule(this::runScheduledCheck, CHECK_INTERVAL);
        }
    }

    private void runScheduledCheck() {
        synchronized (this) {
            isCheckScheduled = false;
        }
        update();
    }

    /** Returns why this node does not serve clients, or empty if it does. */
    public Optional<String> unmetCondition() {
        return catchUp.unmetCondition();
    }

    /** Returns why this node does not serve the clients of a realm, or empty if it does. */
    public Optional<String> refusal(Uri realm) {
        if (realm.equals(RealmDirectory.MASTER)) {
            return Optional.empty();
        }
        return isLeaving ? Optional.of(LEAVING) : unmetCondition();
    }

    /** Returns whether this node is being decommissioned. */
    public boolean isLeaving() {
        return isLeaving;
    }

    /**
     * Returns a future that completes when a login to the realm can be accepted or refused, or
     * empty if that is possible now.
     */
    Optional<CompletableFuture<Boolean>> pendingDecision(Uri realm) {
        if (refusal(realm).isEmpty()) {
            return Optional.empty();
        }
        synchronized (this) {
            return isDecided() ? Optional.empty() : Optional.of(decision);
        }
    }
}
