package io.patchbay.relay.link;

import io.patchbay.relay.spec.RelayRoute;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Creates proxy registrations or subscriptions on one router for the entries of a route on the
 * other, and forwards the invocations and events that they receive. Confined to the link's event
 * loop.
 */
final class RouteMirror {
    private final MirroredEntryKind kind;
    private final RelayRoute route;
    private final MessageForwarder forwarder;
    private final boolean isRetained;
    private final Map<MirroredEntry.Key, ProxyEntry> proxies = new LinkedHashMap<>();

    /** The mirror for the opposite direction of the same route, or {@code null}. */
    private @Nullable RouteMirror reverse;

    /**
     * Creates a mirror.
     *
     * @param forwarder the forwarder whose source client holds the proxies
     */
    RouteMirror(RelayRoute route, MessageForwarder forwarder) {
        this.kind =
                route instanceof RelayRoute.Topic
                        ? MirroredEntryKind.SUBSCRIPTION
                        : MirroredEntryKind.REGISTRATION;
        this.route = route;
        this.forwarder = forwarder;
        this.isRetained = route instanceof RelayRoute.Topic topic && topic.retain();
        if (route.isStatic()) {
            var staticEntry = new MirroredEntry(route.uri(), route.match(), "");
            proxies.put(staticEntry.key(), new ProxyEntry(staticEntry));
        }
    }

    /** Pairs the two mirrors of a bidirectional route. */
    void pair(RouteMirror other) {
        reverse = other;
        other.reverse = this;
    }

    /** Returns whether this mirror depends on the entries of the given kind on a router. */
    boolean follows(MirroredEntryKind entryKind, RelayClient watched) {
        return kind == entryKind && client() != watched && !route.isStatic();
    }

    /** Returns the client that holds the proxies. */
    RelayClient client() {
        return forwarder.source();
    }

    /** Creates all proxies in the client's new session. */
    void open() {
        proxies.values().forEach(ProxyEntry::create);
    }

    /**
     * Retries rejected proxies, because permissions may have changed or a URI may have become
     * available.
     */
    void retry() {
        proxies.values().stream()
                .filter(proxy -> proxy.isRejected)
                .toList()
                .forEach(ProxyEntry::create);
    }

    /** Handles a new entry and returns whether its removal must be reported. */
    boolean onEntryAdded(MirroredEntry entry) {
        if (!route.covers(entry.uri(), entry.match()) || isMirroredInReverse(entry)) {
            return false;
        }
        if (!proxies.containsKey(entry.key())) {
            var proxy = new ProxyEntry(entry);
            proxies.put(entry.key(), proxy);
            if (client().isOpen()) {
                proxy.create();
            }
        }
        return true;
    }

    /**
     * Returns whether the registration is already mirrored in the opposite direction. Mirroring it
     * both ways would create a call loop.
     */
    private boolean isMirroredInReverse(MirroredEntry entry) {
        return kind == MirroredEntryKind.REGISTRATION
                && reverse != null
                && reverse.proxies.containsKey(entry.key());
    }

    void onEntryRemoved(MirroredEntry entry) {
        ProxyEntry proxy = proxies.remove(entry.key());
        if (proxy != null) {
            proxy.remove();
        }
    }

    private final class ProxyEntry implements RelayClient.EntryHandler {
        private final MirroredEntry entry;
        private long id;
        private boolean isRejected;
        private boolean isRemoved;

        ProxyEntry(MirroredEntry entry) {
            this.entry = entry;
        }

        void create() {
            id = 0;
            isRejected = false;
            client().request(this::createRequest, this, this::onResponse);
        }

        private Message.Request createRequest(long request) {
            var options = new LinkedHashMap<String, Object>();
            if (entry.match() != MatchPolicy.EXACT) {
                options.put("match", entry.match().wireName());
            }
            if (!entry.invoke().isEmpty() && !entry.invoke().equals("single")) {
                options.put("invoke", entry.invoke());
            }
            return kind == MirroredEntryKind.REGISTRATION
                    ? new Message.Register(request, Dict.of(options), entry.uri())
                    : new Message.Subscribe(request, Dict.of(options), entry.uri());
        }

        private void onResponse(Message response) {
            switch (response) {
                case Message.Subscribed m -> id = m.subscription();
                case Message.Registered m -> id = m.registration();
                case Message.Error m -> {
                    isRejected = true;
                    forwarder.rejections().add(entry.toString(), m);
                    return;
                }
                default -> {}
            }
            forwarder.rejections().remove(entry.toString());
            if (isRemoved) {
                remove();
            }
        }

        void remove() {
            isRemoved = true;
            if (id != 0 && client().isOpen()) {
                if (kind == MirroredEntryKind.REGISTRATION) {
                    client().unregister(id, response -> {});
                } else {
                    client().unsubscribe(id, response -> {});
                }
            }
        }

        @Override
        public void onEvent(Message.Event event) {
            forwarder.forwardEvent(entry.uri(), entry.match(), isRetained, event);
        }

        @Override
        public void onInvocation(Message.Invocation invocation) {
            forwarder.forwardInvocation(entry.uri(), entry.match(), invocation);
        }

        @Override
        public void onRevoked(Dict details) {
            id = 0;
            isRejected = true;
        }
    }
}
