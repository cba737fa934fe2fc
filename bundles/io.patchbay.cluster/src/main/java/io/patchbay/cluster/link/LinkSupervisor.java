package io.patchbay.cluster.link;

import io.patchbay.cluster.channel.ResumableChannel;
import io.patchbay.cluster.config.LinkSettings;
import io.patchbay.cluster.wire.NetworkPath;
import io.patchbay.spi.cluster.Node;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Reconciles a link with its membership and paths: dials, looks for an indirect path, and suspends, resumes
 * or closes the channels. It runs after each event, and periodically until the link is healthy.
 * Guarded by the {@link ClusterLinkManager} lock.
 */
final class LinkSupervisor {
    private static final Logger LOG = LoggerFactory.getLogger(LinkSupervisor.class);
    private static final Duration TICK = Duration.ofMillis(100);

    /** Applies once the node is unreachable. Until then, it is dialed at every tick. */
    private static final Duration DIAL_INTERVAL = Duration.ofMillis(500);

    /** The time to reconnect or find an indirect path before a node counts as unreachable. */
    private static final Duration PATH_GRACE = Duration.ofSeconds(1);

    /** Shorter, because the node has already been silent for the heartbeat timeout. */
    private static final Duration PATH_GRACE_AFTER_TIMEOUT = Duration.ofMillis(500);

    /** Added to the resume timeout, for reconnecting after the network has recovered. */
    private static final Duration RECONNECT_ALLOWANCE = Duration.ofSeconds(3);

    /** Gives gossip time to introduce a node before this node asks for a synchronization. */
    private static final Duration SYNC_DELAY = Duration.ofMillis(500);

    /**
     * Each known node adds up to this much random delay. A synchronization causes gossip about
     * every member that it changes, so only a few nodes of a large cluster should start one.
     */
    private static final Duration SYNC_JITTER_PER_NODE = Duration.ofMillis(200);

    private final ClusterLinkManager links;
    private final IndirectPaths indirectPaths;
    private final ProtocolChannels channels;
    private final LinkSettings settings;
    private final Deadline nextSync = new Deadline();

    LinkSupervisor(
            ClusterLinkManager links,
            IndirectPaths indirectPaths,
            ProtocolChannels channels,
            LinkSettings settings) {
        this.links = links;
        this.indirectPaths = indirectPaths;
        this.channels = channels;
        this.settings = settings;
    }

    void reconcile(NodeLink link) {
        if (!links.isActive(link)) {
            return;
        }
        boolean needsPath = link.hasMembers() || !link.demandEnd.hasPassed();
        if (!link.isConnected()) {
            indirectPaths.maintain(link, needsPath);
            if (needsPath) {
                dial(link);
            }
        } else if (links.takesPrecedence(link)) {
            link.paths.closeReplacedConnections();
        }
        updatePath(link);
        link.paths.sendQueued();
        updateReachability(link);
        synchronizeMembership(link);
        boolean hasAllChannels = channels.openMissing(link);
        if (link.activePath == null && !needsPath) {
            links.onLinkIdle(link);
        } else if (!link.isReconcileScheduled && !(hasAllChannels && isHealthy(link))) {
            link.isReconcileScheduled = true;
            links.schedule(() -> onTick(link), TICK);
        }
    }

    private static boolean isHealthy(NodeLink link) {
        return link.paths.connectionCount() == 1 && link.node() != null && !link.needsSync;
    }

    private void onTick(NodeLink link) {
        link.isReconcileScheduled = false;
        reconcile(link);
    }

    private void dial(NodeLink link) {
        LinkPaths paths = link.paths;
        if (paths.isDialing || !paths.nextDial.hasPassed()) {
            return;
        }
        paths.isDialing = true;
        paths.nextDial.set(link.node() == null ? DIAL_INTERVAL : TICK);
        links.dial(link, () -> paths.isDialing = false);
    }

    private void updatePath(NodeLink link) {
        NetworkPath path = link.paths.current();
        NetworkPath previous = link.activePath;
        if (path == previous) {
            return;
        }
        if (path == null) {
            boolean hasTimedOut = previous != null && previous.connection().hasTimedOut();
            link.graceEnd.set(hasTimedOut ? PATH_GRACE_AFTER_TIMEOUT : PATH_GRACE);
            link.resumeEnd.set(settings.resumeTimeout().plus(RECONNECT_ALLOWANCE));
        } else {
            link.nextSync.set(withJitter(link.needsSync ? Duration.ZERO : SYNC_DELAY));
            path.send(links.status());
        }
        link.activePath = path;
        link.channels.forEach(channel -> channel.setPath(path));
    }

    private void updateReachability(NodeLink link) {
        Node previous = link.node();
        boolean isMember = link.member() != null;
        boolean hasPath = link.activePath != null;
        boolean isInGrace =
                previous != null && previous.equals(link.peer) && !link.graceEnd.hasPassed();
        Node reachable = isMember && (hasPath || isInGrace) ? link.peer : null;
        if (!isMember) {
            link.terminateChannels("the node is no longer a member");
        } else if (!hasPath && link.resumeEnd.hasPassed()) {
            link.terminateChannels("the node was unreachable for longer than resume.timeout");
        } else if (previous != null && reachable == null) {
            LOG.warn("Cluster: node {} is unreachable, directly and through other nodes", previous);
            link.needsSync = true;
            link.channels.forEach(ResumableChannel::suspend);
        } else if (previous == null && reachable != null) {
            LOG.info("Cluster: node {} is reachable", reachable);
        }
        if (reachable == null && !hasPath) {
            link.clearStatus();
        }
        link.setReachable(reachable);
        if (!Objects.equals(previous, reachable)) {
            links.publishMembership();
        }
    }

    /** Introduces the two nodes to each other, or lets them refute suspicions after an outage. */
    private void synchronizeMembership(NodeLink link) {
        if (link.activePath != null
                && (link.needsSync || link.member() == null)
                && link.nextSync.hasPassed()
                && nextSync.hasPassed()
                && !links.isJoining()) {
            for (NodeLink other : links.all()) {
                other.needsSync &= other.activePath == null; // gossip reaches the other nodes
            }
            link.needsSync = false;
            nextSync.set(withJitter(SYNC_DELAY));
            link.nextSync.set(withJitter(SYNC_DELAY.multipliedBy(2))); // lets other links go first
            links.swim().synchronize(link.name(), link.address());
        }
    }

    private Duration withJitter(Duration delay) {
        long bound = SYNC_JITTER_PER_NODE.toNanos() * links.all().size();
        return delay.plusNanos(ThreadLocalRandom.current().nextLong(bound + 1));
    }
}
