package io.patchbay.relay.link;

import io.patchbay.relay.spec.RealmSpec;
import io.patchbay.relay.spec.RelayRoute;
import io.patchbay.relay.spec.RelayRoute.Direction;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Uri;

import java.util.ArrayList;
import java.util.List;

/**
 * The mirrors of a realm link and the meta API watchers that update them. Confined to the link's
 * event loop.
 */
final class RouteMirrors {
    private static final Uri GAP_TOPIC = Uri.of("bondy.cluster.gap");

    private final RelayClient remoteClient;
    private final List<RouteMirror> mirrors;
    private final List<MetaApiWatcher> watchers = new ArrayList<>();

    /**
     * Creates the mirrors for all routes of a realm.
     *
     * @param out forwards from the local to the remote router
     * @param in forwards from the remote to the local router
     */
    RouteMirrors(RealmSpec realm, MessageForwarder out, MessageForwarder in) {
        this.remoteClient = in.source();
        var registration = MirroredEntryKind.REGISTRATION;
        var subscription = MirroredEntryKind.SUBSCRIPTION;
        // Events and calls flow in opposite directions: an exported topic sends events out, while
        // an exported procedure receives calls.
        var exported = new RouteMirror(registration, select(realm.procedures(), Direction.OUT), in);
        var imported = new RouteMirror(registration, select(realm.procedures(), Direction.IN), out);
        exported.pair(imported);
        this.mirrors =
                List.of(
                        exported,
                        imported,
                        new RouteMirror(subscription, select(realm.topics(), Direction.OUT), out),
                        new RouteMirror(subscription, select(realm.topics(), Direction.IN), in));
        for (RouteMirror mirror : mirrors) {
            if (mirror.isDynamic()) {
                RelayClient watched = mirror.client() == remoteClient ? out.source() : remoteClient;
                watchers.add(new MetaApiWatcher(watched, mirror, in.rejections()));
            }
        }
    }

    private static List<RelayRoute> select(List<? extends RelayRoute> routes, Direction direction) {
        return routes.stream()
                .filter(it -> it.direction() == direction || it.direction() == Direction.BOTH)
                .map(RelayRoute.class::cast)
                .toList();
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
        List<MetaApiWatcher> opening =
                watchers.stream()
                        .filter(watcher -> !isResumed || watcher.client() == remoteClient)
                        .toList();
        opening.stream().map(MetaApiWatcher::client).distinct().forEach(this::watchGaps);
        opening.forEach(MetaApiWatcher::open);
    }

    /** Copies the local retained events again, because the remote router may have restarted. */
    void copyRetainedEvents() {
        mirrors.stream()
                .filter(mirror -> mirror.client() != remoteClient)
                .forEach(RouteMirror::requestRetainedEvents);
    }

    /** Ignores a refusal, because other routers do not have the topic. */
    private void watchGaps(RelayClient client) {
        var onGap =
                new RelayClient.EntryHandler() {
                    @Override
                    public void onEvent(Message.Event event) {
                        watchers.stream()
                                .filter(watcher -> watcher.client() == client)
                                .forEach(MetaApiWatcher::markStale);
                    }
                };
        client.subscribe(GAP_TOPIC, onGap, response -> {});
    }

    /** Retries rejected requests. */
    void retry() {
        mirrors.forEach(RouteMirror::retry);
        watchers.forEach(MetaApiWatcher::retry);
    }
}
