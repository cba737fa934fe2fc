package io.patchbay.relay.link;

import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Tracks the registrations or subscriptions of other clients through a router's meta API.
 * Specification: Advanced Profile, "Registration Meta API" and "Subscription Meta API". Confined to
 * the link's event loop.
 */
final class MetaApiWatcher {
    /** Receives added and removed entries. */
    interface Listener {
        /** Handles a new entry and returns whether its removal should be reported. */
        boolean onEntryAdded(MirroredEntry entry);

        void onEntryRemoved(MirroredEntry entry);
    }

    private final RelayClient client;
    private final EntryKind kind;
    private final RejectionLog rejectionLog;
    private final List<Listener> listeners = new ArrayList<>();
    private final Map<Long, MirroredEntry> entries = new HashMap<>();

    /** Entries from the previous session that have not yet been found in the current one. */
    private final Set<Long> unconfirmedIds = new HashSet<>();

    private int pendingQueries;
    private boolean isRejected;

    MetaApiWatcher(RelayClient client, EntryKind kind, RejectionLog rejectionLog) {
        this.client = client;
        this.kind = kind;
        this.rejectionLog = rejectionLog;
    }

    RelayClient client() {
        return client;
    }

    void addListener(Listener listener) {
        listeners.add(listener);
    }

    /** Subscribes to the meta events and lists the existing entries in a new session. */
    void open() {
        if (listeners.isEmpty()) {
            return;
        }
        isRejected = false;
        unconfirmedIds.clear();
        unconfirmedIds.addAll(entries.keySet());
        pendingQueries = 0;
        subscribe("on_create", this::onCreate);
        subscribe(kind.joinEvent, this::onMemberAdded);
        subscribe(kind.leaveEvent, this::onMemberRemoved);
        subscribe("on_delete", this::onDelete);
        pendingQueries++;
        client.callProcedure(kind.metaPrefix + "list", Payload.EMPTY, this::onListResponse);
    }

    /** Restarts the watcher if a request was rejected. */
    void retry() {
        if (isRejected && client.isOpen()) {
            open();
        }
    }

    private void subscribe(String event, Consumer<List<Object>> handler) {
        Uri topic = Uri.of(kind.metaPrefix + event);
        client.request(
                id -> new Message.Subscribe(id, Dict.EMPTY, topic),
                response -> {
                    if (response instanceof Message.Subscribed subscribed) {
                        client.addSubscription(
                                subscribed.subscription(), new MetaEventHandler(handler));
                    } else {
                        onRejected(response);
                    }
                });
    }

    private record MetaEventHandler(Consumer<List<Object>> handler)
            implements RelayClient.EntryHandler {
        @Override
        public void onEvent(Message.Event event) {
            handler.accept(event.payload().args());
        }

        @Override
        public void onInvocation(Message.Invocation invocation) {}

        @Override
        public void onRevoked() {}
    }

    private void onRejected(Message response) {
        isRejected = true;
        if (response instanceof Message.Error error) {
            rejectionLog.add(kind.metaPrefix, error);
        }
    }

    private void onCreate(List<Object> args) {
        if (isFromOtherSession(args)
                && args.size() > 1
                && args.get(1) instanceof Map<?, ?> map
                && map.get("id") instanceof Long id) {
            addEntry(id, MirroredEntry.of(toDict(map)));
        }
    }

    /**
     * Fetches an untracked entry, because another session may have joined one that only the relay
     * held.
     */
    private void onMemberAdded(List<Object> args) {
        if (isFromOtherSession(args)
                && args.size() > 1
                && args.get(1) instanceof Long id
                && !entries.containsKey(id)) {
            fetchEntry(id);
        }
    }

    /** Treats an entry as removed if the relay is its only remaining member. */
    private void onMemberRemoved(List<Object> args) {
        if (isFromOtherSession(args)
                && args.size() > 1
                && args.get(1) instanceof Long id
                && entries.containsKey(id)) {
            client.callProcedure(
                    kind.metaPrefix + kind.listMembersProcedure,
                    Payload.of(id),
                    response -> {
                        if (response instanceof Message.Result result
                                && result.payload().args().equals(List.of(ownSessionOnly()))) {
                            removeEntry(id);
                        }
                    });
        }
    }

    private List<Object> ownSessionOnly() {
        return List.of(client.sessionId());
    }

    private void onDelete(List<Object> args) {
        if (args.size() > 1 && args.get(1) instanceof Long id) {
            removeEntry(id);
        }
    }

    private boolean isFromOtherSession(List<Object> args) {
        return !args.isEmpty() && !args.get(0).equals(client.sessionId());
    }

    private void onListResponse(Message response) {
        if (response instanceof Message.Result result) {
            rejectionLog.remove(kind.metaPrefix);
            for (Object list : result.payload().args()) {
                if (list instanceof Map<?, ?> byPolicy) {
                    byPolicy.values().forEach(this::fetchEntries);
                }
            }
            onQueryCompleted();
        } else {
            onRejected(response);
        }
    }

    private void fetchEntries(Object ids) {
        if (ids instanceof List<?> list) {
            list.stream().filter(Long.class::isInstance).forEach(id -> fetchEntry((Long) id));
        }
    }

    private void fetchEntry(long id) {
        pendingQueries++;
        client.callProcedure(
                kind.metaPrefix + "get",
                Payload.of(id),
                response -> {
                    if (response instanceof Message.Result result
                            && !result.payload().args().isEmpty()
                            && result.payload().args().get(0) instanceof Map<?, ?> map) {
                        addEntry(id, MirroredEntry.of(toDict(map)));
                    }
                    onQueryCompleted();
                });
    }

    /**
     * Removes the unconfirmed entries after the last query, because they were deleted during the
     * outage.
     */
    private void onQueryCompleted() {
        pendingQueries--;
        if (pendingQueries == 0) {
            List.copyOf(unconfirmedIds).forEach(this::removeEntry);
            unconfirmedIds.clear();
        }
    }

    private void addEntry(long id, MirroredEntry entry) {
        unconfirmedIds.remove(id);
        boolean isTracked = false;
        if (!entry.uri().isReserved() && !entry.uri().equals(RelayElection.TOPIC)) {
            for (Listener listener : listeners) {
                isTracked |= listener.onEntryAdded(entry);
            }
        }
        if (isTracked) {
            entries.put(id, entry);
        }
    }

    private void removeEntry(long id) {
        MirroredEntry entry = entries.remove(id);
        if (entry != null) {
            listeners.forEach(listener -> listener.onEntryRemoved(entry));
        }
    }

    private static Dict toDict(Map<?, ?> map) {
        return Dict.of("entry", map).dict("entry");
    }
}
