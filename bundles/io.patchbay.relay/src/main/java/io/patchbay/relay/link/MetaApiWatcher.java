package io.patchbay.relay.link;

import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Tracks the registrations or subscriptions of other clients through a router's meta API.
 * Specification: Advanced Profile, "Registration Meta API" and "Subscription Meta API". Confined to
 * the link's event loop.
 */
final class MetaApiWatcher {

    private final RelayClient client;
    private final MirroredEntryKind kind;
    private final RejectionLog rejectionLog;
    private final List<RouteMirror> mirrors;
    private final Map<Long, MirroredEntry> entries = new HashMap<>();

    /** Entries from the previous session that have not yet been found in the current one. */
    private final Set<Long> unconfirmedIds = new HashSet<>();

    /** The number of IDs per entry. A router may assign a new ID during an outage. */
    private final Map<MirroredEntry.Key, Integer> idCounts = new HashMap<>();

    private int pendingQueries;
    private boolean isRejected;

    MetaApiWatcher(
            RelayClient client,
            MirroredEntryKind kind,
            List<RouteMirror> mirrors,
            RejectionLog rejectionLog) {
        this.mirrors = mirrors;
        this.client = client;
        this.kind = kind;
        this.rejectionLog = rejectionLog;
    }

    RelayClient client() {
        return client;
    }

    /** Subscribes to the meta events and lists the existing entries in a new session. */
    void open() {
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

    /** Subscribes to a meta event, whose arguments are a session ID and the entry or its ID. */
    private void subscribe(String name, BiConsumer<Boolean, Object> handler) {
        var onEvent =
                new RelayClient.EntryHandler() {
                    @Override
                    public void onEvent(Message.Event event) {
                        List<Object> args = event.payload().args();
                        if (args.size() > 1) {
                            handler.accept(!args.get(0).equals(client.sessionId()), args.get(1));
                        }
                    }
                };
        client.subscribe(Uri.of(kind.metaPrefix + name), onEvent, this::checkResponse);
    }

    private void checkResponse(Message response) {
        if (response instanceof Message.Error error) {
            isRejected = true;
            rejectionLog.add(kind.metaPrefix, error);
        }
    }

    private void onCreate(boolean isOtherSession, Object entry) {
        if (isOtherSession && entry instanceof Map<?, ?> map && map.get("id") instanceof Long id) {
            addEntry(id, MirroredEntry.of(map));
        }
    }

    /**
     * Fetches an untracked entry, because another session may have joined one that only the relay
     * held.
     */
    private void onMemberAdded(boolean isOtherSession, Object entry) {
        if (isOtherSession && entry instanceof Long id && !entries.containsKey(id)) {
            fetchEntry(id);
        }
    }

    /** Treats an entry as removed if the relay is its only remaining member. */
    private void onMemberRemoved(boolean isOtherSession, Object entry) {
        if (isOtherSession && entry instanceof Long id && entries.containsKey(id)) {
            query(kind.listMembersProcedure, id, members -> onMembersListed(id, members));
        }
    }

    private void onMembersListed(long id, List<Object> result) {
        if (result.equals(List.of(List.of(client.sessionId())))) {
            removeEntry(id);
        }
    }

    /**
     * Calls a meta procedure for an entry. The callback receives no arguments if the call fails.
     */
    private void query(String procedure, long id, Consumer<List<Object>> onResult) {
        client.callProcedure(
                kind.metaPrefix + procedure,
                Payload.of(id),
                response -> onResult.accept(resultArgs(response)));
    }

    private static List<Object> resultArgs(Message response) {
        return response instanceof Message.Result result ? result.payload().args() : List.of();
    }

    private void onDelete(boolean isOtherSession, Object entry) {
        if (entry instanceof Long id) {
            removeEntry(id);
        }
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
            checkResponse(response);
        }
    }

    private void fetchEntries(Object ids) {
        if (ids instanceof List<?> list) {
            list.stream().filter(Long.class::isInstance).forEach(id -> fetchEntry((Long) id));
        }
    }

    private void fetchEntry(long id) {
        pendingQueries++;
        query("get", id, result -> onEntryFetched(id, result));
    }

    private void onEntryFetched(long id, List<Object> result) {
        if (!result.isEmpty() && result.getFirst() instanceof Map<?, ?> map) {
            addEntry(id, MirroredEntry.of(map));
        }
        onQueryCompleted();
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
            for (RouteMirror mirror : mirrors) {
                isTracked |= mirror.onEntryAdded(entry);
            }
        }
        if (isTracked) {
            idCounts.merge(entry.key(), 1, Integer::sum);
            release(entries.put(id, entry));
        }
    }

    private void removeEntry(long id) {
        release(entries.remove(id));
    }

    /** Reports an entry as removed once no ID refers to it. */
    private void release(@Nullable MirroredEntry entry) {
        if (entry != null && idCounts.merge(entry.key(), -1, Integer::sum) == 0) {
            idCounts.remove(entry.key());
            mirrors.forEach(mirror -> mirror.onEntryRemoved(entry));
        }
    }
}
