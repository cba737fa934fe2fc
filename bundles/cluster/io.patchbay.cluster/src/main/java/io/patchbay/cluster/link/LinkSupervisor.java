package io.patchbay.cluster.link;

import io.patchbay.cluster.config.LinkSettings;
import io.patchbay.cluster.wire.NetworkPath;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Reconciles a link with its membership and paths: dials, looks for an indirect path, and suspends,
 * resumes or closes the channels. It runs after each event, and periodically until the link is
 * healthy. Guarded by the {@link ClusterLinkManager} lock.
 */
final class LinkSupervisor {
    private static final Duration TICK = Duration.ofMillis(100);

    /** Applies once the node is unreachable. Until then, it is dialed at every tick. */
    private static final Duration DIAL_INTERVAL = Duration.ofMillis(500);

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
        boolean needsPath = link.needsPath();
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
        if (link.updateState()) {
            links.publishMembership();
        }
        synchronizeMembership(link);
        boolean hasAllChannels = channels.openMissing(link);
        if (link.activePath() == null && !needsPath) {
            links.onLinkIdle(link);
        } else if (!link.isReconcileScheduled && !(hasAllChannels && link.isSettled())) {
            link.isReconcileScheduled = true;
            links.schedule(() -> onTick(link), TICK);
        }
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
        if (path == link.activePath()) {
            return;
        }
        if (path == null) {
            link.onPathLost(settings.resumeTimeout());
        } else {
            link.delaySync(withJitter(link.needsSync() ? Duration.ZERO : SYNC_DELAY));
            path.send(links.status());
            link.setActivePath(path);
        }
    }

    /** Introduces the two nodes to each other, or lets them refute suspicions after an outage. */
    private void synchronizeMembership(NodeLink link) {
        if (link.isSyncDue() && nextSync.hasPassed() && !links.isJoining()) {
            links.all().forEach(NodeLink::onSynchronized);
            link.onSynchronized(); // it is not listed if it has been removed
            nextSync.set(withJitter(SYNC_DELAY));
            link.delaySync(withJitter(SYNC_DELAY.multipliedBy(2))); // lets other links go first
            links.swim().synchronize(link.name(), link.address());
        }
    }

    private Duration withJitter(Duration delay) {
        long bound = SYNC_JITTER_PER_NODE.toNanos() * links.all().size();
        return delay.plusNanos(ThreadLocalRandom.current().nextLong(bound + 1));
    }
}
