package io.patchbay.core.cluster;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.registry.UriRegistry;
import io.patchbay.core.remote.RegistryEntry;
import io.patchbay.core.remote.RouteDigest;
import io.patchbay.core.remote.RouteEntry;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;

/**
 * Anti-entropy for routing tables. Peers periodically exchange a route digest per realm. On a
 * persistent mismatch, a node requests a full snapshot and verification of every route it holds for
 * the peer. Confined to the control channel's event loop.
 */
final class RouteAntiEntropy {
    private static final Duration PERIOD = Duration.ofSeconds(30);

    /** With more peers the period grows, so that the idle traffic of a node does not. */
    private static final int PEERS_PER_PERIOD = 10;

    /** Any remaining realms are compared in later rounds. */
    private static final int REALMS_PER_ROUND = 100;

    /** The number of entries processed per event-loop iteration. */
    private static final int BATCH_SIZE = 500;

    private static final Logger LOG = LoggerFactory.getLogger(RouteAntiEntropy.class);

    private final PeerChannel channel;
    private Iterator<Realm> realms = Collections.emptyIterator();
    private EventLoopExecutor.@Nullable Timer timer;

    RouteAntiEntropy(PeerChannel channel) {
        this.channel = channel;
    }

    void start() {
        int factor =
                Math.max(1, Math.ceilDiv(channel.protocol.peerNodes.count(), PEERS_PER_PERIOD));
        timer = channel.loop().schedule(this::sendDigests, PERIOD.multipliedBy(factor));
    }

    void stop() {
        if (timer != null) {
            timer.cancel();
        }
    }

    private void sendDigests() {
        if (!realms.hasNext()) {
            realms = channel.protocol.realms.all().iterator();
        }
        for (int i = 0; i < REALMS_PER_ROUND && realms.hasNext(); i++) {
            Realm realm = realms.next();
            RouteDigest.Snapshot digest = channel.advertiser.advertisedDigest(realm);
            if (digest != null) {
                channel.writer.sendDigest(realm, digest);
            }
        }
        start();
    }

    /** Compares the peer's digest with the local view and starts a repair if needed. */
    void check(PeerRealm remoteRealm, RouteDigest.Snapshot digest) {
        remoteRealm.recordPeerDigest(digest);
        if (remoteRealm.needsResync()) {
            channel.counters().routeResyncs.increment();
            LOG.warn(
                    "Routing table digest mismatch with node {} in realm {};"
                            + " requesting a full resync",
                    remoteRealm.node(),
                    remoteRealm.realm().uri());
            Realm realm = remoteRealm.realm();
            channel.advertiser.requestSync(realm);
            requestVerification(remoteRealm, realm.dealer().registry().entries());
            requestVerification(remoteRealm, realm.broker().registry().entries());
        }
    }

    /** Asks the peer to verify the routes recorded for it, which may be stale. */
    private void requestVerification(
            PeerRealm remoteRealm, Iterator<? extends RegistryEntry> entries) {
        channel.sendInBatches(() -> sendBatch(remoteRealm, entries));
    }

    /** Sends one batch of routes for verification and returns whether more remain. */
    private boolean sendBatch(PeerRealm remoteRealm, Iterator<? extends RegistryEntry> entries) {
        var batch = new ArrayList<RouteEntry>();
        for (int i = 0; i < BATCH_SIZE && entries.hasNext(); i++) {
            RegistryEntry entry = entries.next();
            if (entry.hasRouteTo(remoteRealm)) {
                batch.add(entry.localRoute());
            }
        }
        channel.writer.sendRoutes(FrameType.VERIFY_ROUTES, remoteRealm.realm(), batch);
        return entries.hasNext();
    }

    /** Returns the current local state of a route that the peer asked to verify. */
    static RouteEntry actualRoute(Realm realm, RouteEntry route) {
        UriRegistry<? extends RegistryEntry> registry =
                route.isRegistration() ? realm.dealer().registry() : realm.broker().registry();
        // Takes the lock, because an entry still being created may already have been advertised.
        RegistryEntry entry = registry.compute(route.match(), route.uri(), (found, ids) -> found);
        return entry == null ? route.withdrawn() : entry.localRoute();
    }
}
