package io.patchbay.core.cluster;

import io.patchbay.core.realm.Realm;
import io.patchbay.core.remote.PeerRoutes;
import io.patchbay.support.memory.MemoryBudget;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/**
 * Decides whether a new control channel starts with snapshots or with the changes since its
 * predecessor closed. Each direction is decided on its own: the receiver states that it has {@link
 * SavedRoutes}, and the sender answers whether its {@link RouteChangeLog} is complete.
 *
 * <p>Both belong to the same predecessor: opening a channel consumes what was saved, and a node
 * saves only after the peer has opened the channel too. Confined to the channel's event loop.
 */
final class RouteRecovery {
    private final PeerChannel channel;

    /** Held until the peer has answered. */
    private @Nullable SavedRoutes saved;

    private @Nullable RouteChangeLog log;
    private boolean peerHasRoutes;

    RouteRecovery(PeerChannel channel) {
        this.channel = channel;
    }

    private PeerNodes peerNodes() {
        return channel.protocol.peerNodes;
    }

    private MemoryBudget budget() {
        return channel.protocol.host.memory().remoteRoutes();
    }

    /** Runs before INIT is sent. */
    void onChannelOpened() {
        SavedRoutes found = peerNodes().outages.take(channel.peerNode.node());
        if (found != null) {
            saved = found;
            log = found.log();
            channel.writer.sendNumbers(FrameType.ROUTES_SAVED);
        }
    }

    /** Handles ROUTES_SAVED. */
    void onPeerHasRoutes() {
        peerHasRoutes = true;
    }

    /** Starts advertising the local routes, after the peer's INIT. */
    void startAdvertising() {
        RouteAdvertiser advertiser = channel.advertiser;
        boolean sendsChanges = peerHasRoutes && log != null && log.tryAttach(advertiser);
        if (peerHasRoutes) {
            channel.writer.sendNumbers(FrameType.ROUTES_RESUMED, sendsChanges ? 1 : 0);
        }
        if (sendsChanges) {
            channel.protocol.realms.all().forEach(advertiser::scheduleRetainedDigest);
        } else {
            closeLog();
            log = new RouteChangeLog(advertiser, budget(), channel.peerNode.node().name());
            peerNodes().addLog(log);
            channel.protocol.realms.all().forEach(advertiser::scheduleSnapshot);
        }
        advertiser.start();
    }

    /** Handles ROUTES_RESUMED. */
    void onPeerAnswered(boolean sendsChanges) {
        Map<Realm, PeerRoutes> routes = saved == null ? Map.of() : saved.routes();
        discardSavedRoutes();
        if (!sendsChanges) {
            return;
        }
        for (Realm realm : channel.protocol.realms.all()) {
            PeerRoutes ofRealm = routes.get(realm);
            if (ofRealm == null) {
                channel.advertiser.requestSync(realm);
            } else {
                channel.peerNode.remoteRealm(realm).restore(ofRealm);
            }
        }
    }

    void discardSavedRoutes() {
        if (saved != null) {
            saved.memory().close();
            saved = null;
        }
    }

    /** Handles ROUTE_ACK. */
    void onAcknowledged(long change) {
        if (log != null) {
            log.acknowledge(change);
        }
    }

    /** Saves the state, provided that all of the peer's routes had arrived. */
    void onChannelClosed() {
        discardSavedRoutes();
        if (log != null && channel.advertiser.isSynced()) {
            PeerNode peer = channel.peerNode;
            log.detach();
            var routes = SavedRoutes.of(peer.node(), log, peer.routesToSave(), budget());
            peerNodes().outages.add(routes, channel.loop());
            log = null;
        }
        closeLog();
    }

    private void closeLog() {
        if (log != null) {
            peerNodes().closeLog(log);
            log = null;
        }
    }
}
