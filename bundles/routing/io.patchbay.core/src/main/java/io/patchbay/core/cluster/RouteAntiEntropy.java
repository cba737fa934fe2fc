package io.patchbay.core.cluster;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.remote.RouteDigest;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;

/**
 * Anti-entropy for routing tables. Peers periodically exchange a route digest per realm. On a
 * persistent mismatch, a node requests a full snapshot, which replaces the routes that it holds for
 * the peer. Confined to the control channel's event loop.
 */
final class RouteAntiEntropy {
    private static final Duration PERIOD = Duration.ofSeconds(30);

    /** Any remaining realms are compared in later rounds. */
    private static final int REALMS_PER_ROUND = 100;

    private static final Logger LOG = LoggerFactory.getLogger(RouteAntiEntropy.class);

    private final PeerChannel channel;
    private Iterator<Realm> realms = Collections.emptyIterator();
    private EventLoopExecutor.@Nullable Timer timer;

    RouteAntiEntropy(PeerChannel channel) {
        this.channel = channel;
    }

    void start() {
        timer =
                channel.loop()
                        .schedule(
                                this::sendDigests, channel.protocol.peerNodes.scalePeriod(PERIOD));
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
        if (remoteRealm.needsResync(digest)) {
            channel.counters().routeResyncs.increment();
            LOG.warn(
                    "Routing table digest mismatch with node {} in realm {};"
                            + " requesting a full resync",
                    remoteRealm.node(),
                    remoteRealm.realm().uri());
            remoteRealm.startResync();
            channel.advertiser.requestSync(remoteRealm.realm());
        }
    }
}
