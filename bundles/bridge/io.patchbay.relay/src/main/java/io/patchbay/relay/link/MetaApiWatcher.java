package io.patchbay.relay.link;

import io.patchbay.spi.relay.RelayOptions;
import io.patchbay.wamp.IntegerCoercion;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Tracks the registrations or subscriptions of other clients through a router's meta API.
 * Specification: Advanced Profile, "Registration Meta API" and "Subscription Meta API". Confined to
 * the link's event loop.
 *
 * <p>An answer that cannot be understood affects only its entry. Routers differ in their IDs: Bondy
 * gives each member of an entry its own ID and cannot list members, whereas others share one ID
 * among all members, including the relay.
 */
final class MetaApiWatcher {
    /** The detail with which a cluster marks a response that lacks the entries of some nodes. */
    private static final String UNANSWERED_NODES = "x_unanswered";

    private final RelayClient client;
    private final MirroredEntryKind kind;
    private final RejectionLog rejectionLog;
    private final RouteMirror mirror;

    /** The entries that the mirror knows. */
    private final Set<Long> trackedIds = new HashSet<>();

    /** Entries that were tracked before the last listing, and have not yet been found again. */
    private final Set<Long> unconfirmedIds = new HashSet<>();

    private int pendingQueries;
    private boolean isRejected;

    /** Whether the entries must be listed again, because some of them may have been missed. */
    private boolean isStale;

    MetaApiWatcher(RelayClient client, RouteMirror mirror, RejectionLog rejectionLog) {
        this.client = client;
        this.mirror = mirror;
        this.kind = mirror.kind();
        this.rejectionLog = rejectionLog;
    }

    RelayClient client() {
        return client;
    }

    /** Starts watching in a new session. */
    void open() {
        pendingQueries = 0;
        synchronize();
    }

    /** Synchronizes again if a request was rejected or entries may have been missed. */
    void retry() {
        if (!client.isOpen()) {
            return;
        }
        if (isRejected) {
            synchronize();
        } else if (isStale && pendingQueries == 0) {
            list();
        }
    }

    /** Has the next {@link #retry} list the entries, because meta events may have been lost. */
    void markStale() {
        isStale = true;
    }

    /** Subscribes to the meta events and lists the existing entries. */
    private void synchronize() {
        isRejected = false;
        subscribe("on_create", this::onCreate);
        subscribe(kind.joinEvent, args -> withIdOfOtherSession(args, this::onMemberAdded));
        subscribe(kind.leaveEvent, args -> withIdOfOtherSession(args, this::onMemberRemoved));
        subscribe("on_delete", args -> withId(args.get(1), this::remove));
        list();
    }

    private void list() {
        isStale = false;
        // Not with the response, which may lack entries whose meta events have overtaken it.
        unconfirmedIds.addAll(trackedIds);
        query("list", Payload.EMPTY, this::onListed);
    }

    private static boolean isIncomplete(Message response) {
        return switch (response) {
            case Message.Result result -> result.details().has(UNANSWERED_NODES);
            case Message.Error error -> error.details().has(UNANSWERED_NODES);
            default -> false;
        };
    }

    /** Subscribes to a meta event, whose arguments are a session ID and the entry or its ID. */
    private void subscribe(String name, Consumer<List<Object>> handler) {
        var onEvent =
                new RelayClient.EntryHandler() {
                    @Override
                    public void onEvent(Message.Event event) {
                        try (DecodeBudget budget = client.openDecodeBudget()) {
                            List<Object> args = event.payload().decode(budget).args();
                            if (args.size() > 1) {
                                handler.accept(args);
                            }
                        }
                    }
                };
        client.subscribe(Uri.of(kind.metaPrefix + name), onEvent, this::checkResponse);
    }

    private void checkResponse(Message response) {
        if (response instanceof Message.Error error) {
            isRejected = true;
            rejectionLog.add(kind.metaPrefix, error.error());
        }
    }

    private boolean isOtherSession(@Nullable Object session) {
        Long id = IntegerCoercion.toLong(session);
        return id == null || id != client.sessionId();
    }

    private static void withId(@Nullable Object value, LongConsumer action) {
        Long id = IntegerCoercion.toLong(value);
        if (id != null) {
            action.accept(id);
        }
    }

    private void withIdOfOtherSession(List<Object> args, LongConsumer action) {
        if (isOtherSession(args.getFirst())) {
            withId(args.get(1), action);
        }
    }

    private void onCreate(List<Object> args) {
        if (isOtherSession(args.getFirst()) && args.get(1) instanceof Map<?, ?> details) {
            withId(details.get("id"), id -> put(id, details));
        }
    }

    /**
     * The session may have joined an entry that only the relay held, or have forced another
     * invocation policy on a registration.
     */
    private void onMemberAdded(long id) {
        if (kind == MirroredEntryKind.REGISTRATION || !trackedIds.contains(id)) {
            refresh(id);
        }
    }

    private void onMemberRemoved(long id) {
        if (trackedIds.contains(id)) {
            refresh(id);
        }
    }

    private void onListed(Message response) {
        checkResponse(response);
        if (firstResult(response) instanceof Map<?, ?> byPolicy) {
            if (!isRejected) {
                rejectionLog.remove(kind.metaPrefix);
            }
            for (Object list : byPolicy.values()) {
                if (list instanceof List<?> ids) {
                    ids.forEach(id -> withId(id, this::refresh));
                }
            }
        } else {
            unconfirmedIds.clear();
        }
    }

    /** Tracks the entry if it exists and has a history or a member other than the relay. */
    private void refresh(long id) {
        query("get", Payload.of(id), response -> onFetched(id, response));
    }

    private void onFetched(long id, Message response) {
        if (response instanceof Message.Error error && !isNoSuchEntry(error.error())) {
            unconfirmedIds.remove(id);
            checkResponse(error);
        } else if (!(firstResult(response) instanceof Map<?, ?> details)) {
            removeIfCertain(id, response);
        } else if (isHeldByRelay(id) && !details.containsKey(RelayOptions.HAS_HISTORY)) {
            query(kind.listMembersProcedure, Payload.of(id), it -> onMembers(id, details, it));
        } else {
            put(id, details);
        }
    }

    private static boolean isNoSuchEntry(Uri error) {
        return error.equals(WampError.NO_SUCH_REGISTRATION)
                || error.equals(WampError.NO_SUCH_SUBSCRIPTION);
    }

    private boolean isHeldByRelay(long id) {
        return kind == MirroredEntryKind.REGISTRATION
                ? client.hasRegistration(id)
                : client.hasSubscription(id);
    }

    private void onMembers(long id, Map<?, ?> details, Message response) {
        if (firstResult(response) instanceof List<?> members
                && members.stream().anyMatch(this::isOtherSession)) {
            put(id, details);
        } else if (response instanceof Message.Error error
                && trackedIds.contains(id)
                && !isNoSuchEntry(error.error())) {
            unconfirmedIds.remove(id); // it had other members, and may still have them
            checkResponse(error);
        } else {
            removeIfCertain(id, response);
        }
    }

    private void removeIfCertain(long id, Message response) {
        if (!isIncomplete(response)) {
            remove(id);
        }
    }

    /** Passes a response to its handler, during which the values of a result are charged. */
    private void handleDecoded(Message response, Consumer<Message> handler) {
        try (DecodeBudget budget = client.openDecodeBudget()) {
            handler.accept(
                    response instanceof Message.Result result
                            ? new Message.Result(
                                    result.request(),
                                    result.details(),
                                    result.payload().decode(budget).toPayload())
                            : response);
        }
    }

    private static @Nullable Object firstResult(Message response) {
        List<Object> args =
                response instanceof Message.Result result
                        ? result.payload().values().args()
                        : List.of();
        return args.isEmpty() ? null : args.getFirst();
    }

    /**
     * Calls a meta procedure. After the last response, removes the unconfirmed entries, because
     * they were deleted during the outage.
     */
    private void query(String procedure, Payload arguments, Consumer<Message> handler) {
        pendingQueries++;
        client.callProcedure(
                kind.metaPrefix + procedure,
                arguments,
                response -> {
                    if (isIncomplete(response)) {
                        isStale = true;
                        unconfirmedIds.clear();
                    }
                    handleDecoded(response, handler);
                    pendingQueries--;
                    if (pendingQueries == 0) {
                        List.copyOf(unconfirmedIds).forEach(this::remove);
                    }
                });
    }

    private void put(long id, Map<?, ?> details) {
        MirroredEntry entry = MirroredEntry.parse(details).orElse(null);
        if (entry != null && isForwardable(entry.key().uri()) && mirror.put(id, entry)) {
            unconfirmedIds.remove(id);
            trackedIds.add(id);
        } else {
            remove(id);
        }
    }

    private static boolean isForwardable(Uri uri) {
        return !uri.isReserved() && !uri.equals(RelayElection.TOPIC);
    }

    private void remove(long id) {
        unconfirmedIds.remove(id);
        trackedIds.remove(id);
        mirror.remove(id);
    }
}
