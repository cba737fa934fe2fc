package io.patchbay.relay.link;

import io.patchbay.relay.link.MirroredEntry.Key;
import io.patchbay.relay.spec.RelayRoute;
import io.patchbay.spi.relay.RelayOptions;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Creates proxy registrations or subscriptions on one router for the entries on the other, and
 * forwards the invocations or events that they receive. Confined to the link's event loop.
 */
final class RouteMirror {
    private final MirroredEntryKind kind;
    private final List<RelayRoute> routes;
    private final MessageForwarder forwarder;
    private final Predicate<Uri> isRetained;
    private final Map<Key, Proxy> proxies = new LinkedHashMap<>();

    /** The proxies that each entry of the other router needs, by the entry's ID. */
    private final Map<Long, List<Proxy>> proxiesByEntry = new HashMap<>();

    /** The mirror for the registrations in the opposite direction, or {@code null}. */
    private @Nullable RouteMirror reverse;

    /** The {@linkplain RelayClient#generation session} in which the proxies exist. */
    private long generation = -1;

    /**
     * Creates a mirror.
     *
     * @param routes the routes of this kind and direction
     * @param forwarder the forwarder whose source client holds the proxies
     */
    RouteMirror(MirroredEntryKind kind, List<RelayRoute> routes, MessageForwarder forwarder) {
        this.kind = kind;
        this.routes = routes;
        this.forwarder = forwarder;
        this.isRetained = retainedTopics(routes);
        for (RelayRoute route : routes) {
            if (route.isStatic()) {
                Proxy proxy = proxies.computeIfAbsent(keyOf(route), Proxy::new);
                proxy.isStatic = true;
                proxy.users++;
            }
        }
    }

    /** Decides by topic, because an event is forwarded for only one of overlapping routes. */
    private static Predicate<Uri> retainedTopics(List<RelayRoute> routes) {
        Predicate<Uri> isRetained = topic -> false;
        for (RelayRoute route : routes) {
            if (route instanceof RelayRoute.Topic topics && topics.retain()) {
                isRetained = isRetained.or(topic -> route.policy().matches(route.uri(), topic));
            }
        }
        return isRetained;
    }

    private static Key keyOf(RelayRoute route) {
        return new Key(route.uri(), route.policy());
    }

    /** Keeps two mirrors from both holding a registration, which would create a call loop. */
    void pair(RouteMirror other) {
        reverse = other;
        other.reverse = this;
    }

    MirroredEntryKind kind() {
        return kind;
    }

    /** Returns whether the proxies depend on the entries of the other router. */
    boolean isDynamic() {
        return routes.stream().anyMatch(route -> !route.isStatic());
    }

    /** Returns the client that holds the proxies. */
    RelayClient client() {
        return forwarder.source();
    }

    /** Creates all proxies in the client's new session. */
    void open() {
        generation = client().generation();
        proxies.values().forEach(proxy -> proxy.state = State.ABSENT);
        List.copyOf(proxies.values()).forEach(Proxy::update);
    }

    /** Repeats the existing subscriptions, so that the router sends its retained events again. */
    void requestRetainedEvents() {
        if (kind != MirroredEntryKind.SUBSCRIPTION || !forwarder.copiesRetainedEvents()) {
            return;
        }
        for (Proxy proxy : List.copyOf(proxies.values())) {
            if (proxy.state == State.PRESENT) {
                client().request(proxy::createRequest, response -> {});
            }
        }
    }

    private boolean isOpen() {
        return client().isOpen() && generation == client().generation();
    }

    /**
     * Retries rejected proxies, because permissions may have changed or a URI may have become
     * available.
     */
    void retry() {
        for (Proxy proxy : List.copyOf(proxies.values())) {
            if (proxy.state == State.REJECTED) {
                proxy.state = State.ABSENT;
                proxy.update();
            }
        }
    }

    /** Adds or updates an entry of the other router, and returns whether a route applies to it. */
    boolean put(long id, MirroredEntry entry) {
        List<Proxy> needed = proxyKeys(entry.key()).stream().map(key -> use(key, entry)).toList();
        remove(id);
        if (!needed.isEmpty()) {
            proxiesByEntry.put(id, needed);
        }
        return !needed.isEmpty();
    }

    /** A pattern that reaches beyond a route is represented by the pattern of the route. */
    private List<Key> proxyKeys(Key entry) {
        List<RelayRoute> overlapping =
                routes.stream()
                        .filter(route -> !route.isStatic())
                        .filter(route -> route.overlaps(entry.uri(), entry.match()))
                        .toList();
        return overlapping.stream().anyMatch(route -> route.covers(entry.uri(), entry.match()))
                ? List.of(entry)
                : overlapping.stream().map(RouteMirror::keyOf).toList();
    }

    private Proxy use(Key key, MirroredEntry entry) {
        Proxy proxy = proxies.computeIfAbsent(key, Proxy::new);
        if (proxy.users == 0 && proxy.state == State.ABSENT) {
            proxy.isStandby = reverse != null && reverse.isActive(key);
        }
        proxy.users++;
        if (!proxy.isStatic) {
            proxy.invoke = entry.invoke();
        }
        proxy.update();
        return proxy;
    }

    private boolean isActive(Key key) {
        Proxy proxy = proxies.get(key);
        return proxy != null && !proxy.isStandby;
    }

    /** Removes an entry of the other router. */
    void remove(long id) {
        List<Proxy> released = proxiesByEntry.remove(id);
        if (released != null) {
            for (Proxy proxy : released) {
                proxy.users--;
                proxy.update();
            }
        }
    }

    /** Creates the proxy that has waited for the removal of the reverse one, if there is any. */
    private void takeOver(Key key) {
        Proxy proxy = proxies.get(key);
        if (proxy != null) {
            proxy.isStandby = false;
            proxy.update();
        }
    }

    private enum State {
        ABSENT,
        /** The request has been sent. */
        CREATING,
        PRESENT,
        /** The router has rejected or revoked the proxy. */
        REJECTED
    }

    private final class Proxy implements RelayClient.EntryHandler {
        private final Key key;
        private State state = State.ABSENT;
        private long id;

        /** The number of entries and static routes that need this proxy. */
        private int users;

        private boolean isStatic;

        /** Whether the registration is mirrored in the opposite direction instead. */
        private boolean isStandby;

        private String invoke = MirroredEntry.SINGLE;
        private String requestedInvoke = MirroredEntry.SINGLE;

        Proxy(Key key) {
            this.key = key;
        }

        /** Sends the request that brings the router closer to the desired state. */
        void update() {
            if (state == State.CREATING && isOpen()) {
                return; // continues with the response
            }
            if (state == State.PRESENT && (users == 0 || !invoke.equals(requestedInvoke))) {
                withdraw();
            }
            if (users == 0) {
                discard();
            } else if (state == State.ABSENT && !isStandby && isOpen()) {
                state = State.CREATING;
                requestedInvoke = invoke;
                client().request(this::createRequest, this, this::onResponse);
            }
        }

        private Message.Request createRequest(long request) {
            var options = new LinkedHashMap<String, Object>();
            options.put(RelayOptions.REQUEST, true);
            if (key.match() != MatchPolicy.EXACT) {
                options.put("match", key.match().wireName());
            }
            if (kind == MirroredEntryKind.SUBSCRIPTION && forwarder.copiesRetainedEvents()) {
                options.put("get_retained", true);
            }
            String policy = client().features().adaptPolicy(invoke);
            if (!policy.equals(MirroredEntry.SINGLE)) {
                options.put("invoke", policy);
            }
            return kind == MirroredEntryKind.REGISTRATION
                    ? new Message.Register(request, Dict.of(options), key.uri())
                    : new Message.Subscribe(request, Dict.of(options), key.uri());
        }

        private void onResponse(Message response) {
            if (response instanceof Message.Error error) {
                state = State.REJECTED;
                forwarder.rejections().add(key.toString(), error.error());
            } else {
                state = State.PRESENT;
                id =
                        response instanceof Message.Registered registered
                                ? registered.registration()
                                : ((Message.Subscribed) response).subscription();
                forwarder.rejections().remove(key.toString());
            }
            update();
        }

        private void withdraw() {
            state = State.ABSENT;
            if (!isOpen()) {
                return;
            }
            if (kind == MirroredEntryKind.REGISTRATION) {
                client().unregister(id, response -> {});
            } else {
                client().unsubscribe(id, response -> {});
            }
        }

        private void discard() {
            proxies.remove(key, this);
            forwarder.rejections().remove(key.toString());
            if (reverse != null && !isStandby) {
                reverse.takeOver(key);
            }
        }

        @Override
        public void onEvent(Message.Event event) {
            forwarder.forwardEvent(key.uri(), key.match(), isRetained, event);
        }

        @Override
        public void onInvocation(Message.Invocation invocation) {
            forwarder.forwardInvocation(key.uri(), key.match(), invocation);
        }

        @Override
        public void onRevoked(Dict details) {
            if (state == State.PRESENT) {
                state = State.REJECTED;
            }
        }
    }
}
