package io.patchbay.relay.link;

import io.patchbay.relay.spec.RealmSpec;
import io.patchbay.relay.spec.RelayRoute;

import java.util.ArrayList;
import java.util.List;

/**
 * The mirrors of a realm link and the meta API watchers that update them. Confined to the link's
 * event loop.
 */
final class MirrorSet {
    private final RelayClient remoteClient;
    private final RejectionLog rejectionLog;
    private final List<Mirror> mirrors = new ArrayList<>();
    private final List<MetaApiWatcher> watchers = new ArrayList<>();

    /**
     * Creates the mirrors for all routes of a realm.
     *
     * @param out forwards from the local to the remote router
     * @param in forwards from the remote to the local router
     */
    MirrorSet(
            RealmSpec realm, MessageForwarder out, MessageForwarder in, RejectionLog rejectionLog) {
        this.remoteClient = in.source();
        this.rejectionLog = rejectionLog;
        realm.procedures().forEach(route -> addMirrors(EntryKind.REGISTRATION, route, in, out));
        // Events and calls flow in opposite directions: an exported topic sends events out, while
        // an exported procedure receives calls.
        realm.topics().forEach(route -> addMirrors(EntryKind.SUBSCRIPTION, route, out, in));
        for (EntryKind kind : EntryKind.values()) {
            addWatcher(kind, out.source());
            addWatcher(kind, remoteClient);
        }
    }

    /**
     * Adds a mirror for each enabled direction of a route.
     *
     * @param outward the forwarder for the route's {@code out} direction
     */
    private void addMirrors(
            EntryKind kind, RelayRoute route, MessageForwarder outward, MessageForwarder inward) {
        var outboundMirror = new Mirror(kind, route, outward, rejectionLog);
        var inboundMirror = new Mirror(kind, route, inward, rejectionLog);
        if (route.isOutbound()) {
            mirrors.add(outboundMirror);
        }
        if (route.isInbound()) {
            mirrors.add(inboundMirror);
        }
        if (route.isOutbound() && route.isInbound()) {
            outboundMirror.pair(inboundMirror);
        }
    }

    /** Watches one router for the dynamic mirrors whose proxies are on the other. */
    private void addWatcher(EntryKind kind, RelayClient client) {
        var watcher = new MetaApiWatcher(client, kind, rejectionLog);
        mirrors.stream()
                .filter(mirror -> mirror.kind() == kind && mirror.client() != client)
                .filter(mirror -> !mirror.route().isStatic())
                .forEach(watcher::addListener);
        watchers.add(watcher);
    }

    /**
     * Starts mirroring once both sessions are established.
     *
     * @param isResumed whether the local session survived the outage, so that only the remote state
     *     must be restored
     */
    void open(boolean isResumed) {
        mirrors.stream()
                .filter(mirror -> !isResumed || mirror.client() == remoteClient)
                .forEach(Mirror::open);
        watchers.stream()
                .filter(watcher -> !isResumed || watcher.client() == remoteClient)
                .forEach(MetaApiWatcher::open);
    }

    /** Retries rejected requests. */
    void retry() {
        mirrors.forEach(Mirror::retry);
        watchers.forEach(MetaApiWatcher::retry);
    }
}
