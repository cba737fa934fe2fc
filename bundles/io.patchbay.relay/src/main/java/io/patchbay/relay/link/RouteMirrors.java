package io.patchbay.relay.link;

import io.patchbay.relay.spec.RealmSpec;
import io.patchbay.relay.spec.RelayRoute;

import java.util.ArrayList;
import java.util.List;

/**
 * The mirrors of a realm link and the meta API watchers that update them. Confined to the link's
 * event loop.
 */
final class RouteMirrors {
    private final RelayClient remoteClient;
    private final List<RouteMirror> mirrors = new ArrayList<>();
    private final List<MetaApiWatcher> watchers = new ArrayList<>();

    /**
     * Creates the mirrors for all routes of a realm.
     *
     * @param out forwards from the local to the remote router
     * @param in forwards from the remote to the local router
     */
    RouteMirrors(RealmSpec realm, MessageForwarder out, MessageForwarder in) {
        this.remoteClient = in.source();
        realm.procedures().forEach(route -> addMirrors(route, in, out));
        // Events and calls flow in opposite directions: an exported topic sends events out, while
        // an exported procedure receives calls.
        realm.topics().forEach(route -> addMirrors(route, out, in));
        for (MirroredEntryKind kind : MirroredEntryKind.values()) {
            for (RelayClient client : List.of(out.source(), remoteClient)) {
                List<RouteMirror> following =
                        mirrors.stream().filter(mirror -> mirror.follows(kind, client)).toList();
                if (!following.isEmpty()) {
                    watchers.add(new MetaApiWatcher(client, kind, following, in.rejections()));
                }
            }
        }
    }

    /**
     * Adds a mirror for each enabled direction of a route.
     *
     * @param outward the forwarder for the route's {@code out} direction
     */
    private void addMirrors(RelayRoute route, MessageForwarder outward, MessageForwarder inward) {
        var outboundMirror = new RouteMirror(route, outward);
        var inboundMirror = new RouteMirror(route, inward);
        switch (route.direction()) {
            case OUT -> mirrors.add(outboundMirror);
            case IN -> mirrors.add(inboundMirror);
            case BOTH -> {
                mirrors.addAll(List.of(outboundMirror, inboundMirror));
                outboundMirror.pair(inboundMirror);
            }
        }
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
                .forEach(RouteMirror::open);
        watchers.stream()
                .filter(watcher -> !isResumed || watcher.client() == remoteClient)
                .forEach(MetaApiWatcher::open);
    }

    /** Retries rejected requests. */
    void retry() {
        mirrors.forEach(RouteMirror::retry);
        watchers.forEach(MetaApiWatcher::retry);
    }
}
