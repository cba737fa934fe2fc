package io.patchbay.cluster.link;

import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.cluster.config.ClusterSettings.Quorum;
import io.patchbay.cluster.link.MembershipListeners.View;
import io.patchbay.spi.cluster.Node;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Set;

/**
 * Tracks the reachable nodes, reports suspected network partitions, and isolates this node while
 * fewer than {@code nodes.min} are reachable. Thread-safe.
 */
public final class PartitionMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionMonitor.class);

    /** Gives a starting node time to connect to all others. */
    private static final Duration PARTITION_CHECK_DELAY = Duration.ofSeconds(10);

    private final MembershipListeners listeners;
    private final EventLoopExecutor timerLoop;
    private Quorum quorum;
    private int knownCount;
    private boolean partitioned;
    private boolean hasQuorum = true;
    private long quorumLostNanos;
    private boolean closed;

    public PartitionMonitor(
            MembershipListeners listeners, EventLoopExecutor timerLoop, Quorum quorum) {
        this.listeners = listeners;
        this.timerLoop = timerLoop;
        this.quorum = quorum;
    }

    /**
     * Starts with only the local node reachable. A node that is already isolated, as at startup,
     * gets no grace period.
     */
    public synchronized void start(Node self, boolean discovering) {
        hasQuorum = !listeners.view().isolated();
        update(Set.of(self), 1, discovering);
    }

    public synchronized void setQuorum(Quorum next) {
        if (!next.equals(quorum)) {
            quorum = next;
            View view = listeners.view();
            update(view.reachableNodes(), knownCount, view.discovering());
            timerLoop.schedule(this::isolateIfDue, quorum.gracePeriod()); // it may be longer now
        }
    }

    MembershipListeners listeners() {
        return listeners;
    }

    /** Returns whether this node is still searching for other nodes. */
    public boolean isDiscovering() {
        return listeners.view().discovering();
    }

    /** Ends the initial discovery phase. Returns whether it was still in progress. */
    public synchronized boolean endDiscovery() {
        View view = listeners.view();
        if (view.discovering()) {
            listeners.update(new View(view.reachableNodes(), false, view.isolated()));
        }
        return view.discovering();
    }

    /**
     * Called when the reachable or known nodes may have changed.
     *
     * @param reachable the reachable nodes, including this one
     * @param totalCount the number of known nodes
     * @param isJoining whether this node is still contacting the members that it first learned of
     */
    synchronized void onMembershipChanged(Set<Node> reachable, int totalCount, boolean isJoining) {
        update(reachable, totalCount, (reachable.size() == 1 || isJoining) && isDiscovering());
    }

    private void update(Set<Node> reachable, int totalCount, boolean discovering) {
        if (closed) {
            return;
        }
        knownCount = totalCount;
        boolean hadQuorum = hasQuorum;
        hasQuorum = reachable.size() >= quorum.nodes();
        if (hadQuorum && !hasQuorum) {
            quorumLostNanos = timerLoop.nanoTime();
            timerLoop.schedule(this::isolateIfDue, quorum.gracePeriod());
        }
        listeners.update(
                new View(reachable, discovering, !hasQuorum && listeners.view().isolated()));
        if (partitioned) {
            checkPartition(); // the alarm is raised after a delay, but cleared at once
        }
        timerLoop.schedule(this::checkPartition, PARTITION_CHECK_DELAY);
    }

    private synchronized void isolateIfDue() {
        View view = listeners.view();
        boolean inGracePeriod =
                timerLoop.nanoTime() - quorumLostNanos < quorum.gracePeriod().toNanos();
        if (closed || hasQuorum || inGracePeriod || view.isolated()) {
            return;
        }
        LOG.warn(
                "Cluster: only {} of the required {} nodes are reachable, including"
                        + " this one; not serving clients until more are reachable",
                view.reachableNodes().size(),
                quorum.nodes());
        listeners.update(new View(view.reachableNodes(), view.discovering(), true));
    }

    /** Reports a suspected partition if at most half of three or more nodes are reachable. */
    private synchronized void checkPartition() {
        int reachable = listeners.view().reachableNodes().size();
        boolean lacksMajority = !closed && knownCount > 2 && 2 * reachable <= knownCount;
        if (lacksMajority && !partitioned) {
            LOG.warn(
                    "Cluster: possible network partition: only {} of {} nodes are"
                            + " reachable, including this one",
                    reachable,
                    knownCount);
        } else if (partitioned && !lacksMajority) {
            LOG.info("Cluster: {} of {} nodes are reachable again", reachable, knownCount);
        }
        partitioned = lacksMajority;
    }

    /** Resets the view to the local node in the discovering state, until another monitor starts. */
    synchronized void stop(Node self) {
        closed = true;
        listeners.update(new View(Set.of(self), true, listeners.view().isolated()));
    }

    /**
     * Stops in isolation if a pause of this process has lasted as long as a partition that isolates
     * it. The links cannot tell, because they may reconnect before they report an outage.
     *
     * @param silence for how long the other nodes have missed this node
     * @return whether the links must be replaced, which makes this node catch up
     */
    public synchronized boolean isolateAfterPause(Node self, Duration silence) {
        if (closed || quorum.nodes() <= 1 || silence.compareTo(quorum.gracePeriod()) <= 0) {
            return false;
        }
        LOG.warn(
                "Cluster: this node was paused for longer than nodes.min.timeout; not serving"
                        + " clients until it has caught up");
        closed = true;
        listeners.update(new View(Set.of(self), true, true));
        return true;
    }

    public synchronized void collect(Sink sink) {
        View view = listeners.view();
        sink.gauge(
                "patchbay_cluster_nodes",
                "Reachable nodes, including this one",
                view.reachableNodes().size());
        sink.gauge(
                "patchbay_cluster_partitioned",
                "Whether this node may be on the minority side of a network partition",
                partitioned ? 1 : 0);
        sink.gauge(
                "patchbay_cluster_isolated",
                "Whether this node rejects clients because fewer than `nodes.min` nodes"
                        + " are reachable",
                view.isolated() ? 1 : 0);
    }
}
