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
final class Mirror implements MetaApiWatcher.Listener {
    private final EntryKind kind;
    private final RelayRoute route;
    private final MessageForwarder forwarder;
    private final RejectionLog rejectionLog;
    private final Map<MirroredEntry.Key, ProxyEntry> proxies = new LinkedHashMap<>();

    /** The mirror for the opposite direction of the same route, or {@code null}. */
    private @Nullable Mirror reverse;

    /**
     * Creates a mirror.
     *
     * @param forwarder the forwarder whose source client holds the proxies
     */
    Mirror(
            EntryKind kind,
            RelayRoute route,
            MessageForwarder forwarder,
            RejectionLog rejectionLog) {
        this.kind = kind;
        this.route = route;
        this.forwarder = forwarder;
        this.rejectionLog = rejectionLog;
        if (route.isStatic()) {
            var staticEntry = new MirroredEntry(route.uri(), route.match(), "");
            proxies.put(staticEntry.key(), new ProxyEntry(staticEntry));
        }
    }

    /** Pairs the two mirrors of a bidirectional route. */
    void pair(Mirror other) {
        reverse = other;
        other.reverse = this;
    }

    EntryKind kind() {
        return kind;
    }

    RelayRoute route() {
        return route;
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

    @Override
    public boolean onEntryAdded(MirroredEntry entry) {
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
        return kind == EntryKind.REGISTRATION
                && reverse != null
                && reverse.proxies.containsKey(entry.key());
    }

    @Override
    public void onEntryRemoved(MirroredEntry entry) {
        ProxyEntry proxy = proxies.remove(entry.key());
        if (proxy != null) {
            proxy.remove();
        }
    }

    /** Returns the number of active proxies. */
    int size() {
        return (int) proxies.values().stream().filter(proxy -> proxy.id != 0).count();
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
            client().request(
                            request -> kind.createRequest(request, options(), entry.uri()),
                            this::onResponse);
        }

        private Dict options() {
            var options = new LinkedHashMap<String, Object>();
            if (entry.match() != MatchPolicy.EXACT) {
                options.put("match", entry.match().wireName());
            }
            if (!entry.invoke().isEmpty() && !entry.invoke().equals("single")) {
                options.put("invoke", entry.invoke());
            }
            return Dict.of(options);
        }

        private void onResponse(Message response) {
            switch (response) {
                case Message.Subscribed m -> {
                    id = m.subscription();
                    client().addSubscription(id, this);
                }
                case Message.Registered m -> {
                    id = m.registration();
                    client().addRegistration(id, this);
                }
                case Message.Error m -> {
                    isRejected = true;
                    rejectionLog.add(entry.toString(), m);
                    return;
                }
                default -> {}
            }
            rejectionLog.remove(entry.toString());
            if (isRemoved) {
                remove();
            }
        }

        void remove() {
            isRemoved = true;
            if (id != 0 && client().isOpen()) {
                if (kind == EntryKind.REGISTRATION) {
                    client().unregister(id);
                } else {
                    client().unsubscribe(id);
                }
            }
        }

        @Override
        public void onEvent(Message.Event event) {
            forwarder.forwardEvent(entry.uri(), entry.match(), route.isRetained(), event);
        }

        @Override
        public void onInvocation(Message.Invocation invocation) {
            forwarder.forwardInvocation(entry.uri(), entry.match(), invocation);
        }

        @Override
        public void onRevoked() {
            id = 0;
            isRejected = true;
        }
    }
}
