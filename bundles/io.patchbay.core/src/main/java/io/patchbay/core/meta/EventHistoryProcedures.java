package io.patchbay.core.meta;

import io.patchbay.api.permission.Action;
import io.patchbay.core.broker.EventHistory;
import io.patchbay.core.broker.EventPosition;
import io.patchbay.core.broker.HistoryEvent;
import io.patchbay.core.broker.HistoryQuery;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.session.IdentityCodec;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Implements {@code wamp.subscription.get_events}. Each node records only its own publications, so
 * all nodes are queried.
 *
 * <p>Specification: Advanced Profile, "Event History".
 */
final class EventHistoryProcedures {
    private static final Uri EVENTS = Uri.of("wamp.subscription.events");
    private static final Uri POSITIONS = Uri.of("wamp.subscription.places");

    private final Realm realm;
    private final SubscriptionProcedures subscriptions;

    EventHistoryProcedures(Realm realm, SubscriptionProcedures subscriptions) {
        this.realm = realm;
        this.subscriptions = subscriptions;
    }

    /** Returns the inter-node query handlers. */
    Map<Uri, MetaProcedure> nodeQueries() {
        return Map.of(
                EVENTS,
                this::queryLocal,
                POSITIONS,
                call -> call.respondWith(timestamps(call.list(0, ""))));
    }

    void getEvents(MetaCall call) {
        EventHistoryArguments filter = EventHistoryArguments.of(call);
        subscriptions.resolve(
                call,
                (match, uri) -> {
                    Runnable query = () -> getEvents(call, match, uri, filter);
                    call.caller()
                            .authorization()
                            .whenReady(Action.SUBSCRIBE, uri, match, Dict.EMPTY, query);
                });
    }

    /** Runs the query if the caller is authorized to subscribe to the topic. */
    private void getEvents(
            MetaCall call, MatchPolicy match, Uri uri, EventHistoryArguments filter) {
        if (call.validator().authorizeOrReject(Action.SUBSCRIBE, uri, match)) {
            resolveBounds(call, filter, resolved -> gather(call, match, uri, resolved));
        }
    }

    /** Resolves the filter's publication IDs to positions by querying all nodes. */
    private void resolveBounds(
            MetaCall call, EventHistoryArguments filter, Consumer<EventHistoryArguments> callback) {
        if (filter.bounds().isEmpty()) {
            callback.accept(filter);
            return;
        }
        List<Object> ids = List.copyOf(filter.bounds().values());
        List<Long> localTimestamps = timestamps(ids);
        ScatterGather.query(
                call,
                realm,
                POSITIONS,
                ids,
                remote -> {
                    var positions = new HashMap<Long, EventPosition>();
                    add(positions, ids, localTimestamps);
                    remote.numericResults().forEach(result -> add(positions, ids, result));
                    callback.accept(filter.resolveBounds(positions));
                });
    }

    private static void add(
            Map<Long, EventPosition> positions, List<Object> ids, List<Long> timestamps) {
        for (int i = 0; i < timestamps.size(); i++) {
            long publication = (Long) ids.get(i);
            if (timestamps.get(i) != 0) {
                positions.put(publication, new EventPosition(timestamps.get(i), publication));
            }
        }
    }

    /**
     * Returns each publication's time in epoch microseconds, or 0 if it is not in this node's
     * history.
     */
    private List<Long> timestamps(List<Object> publications) {
        EventHistory history = realm.broker().history();
        return publications.stream()
                .map(id -> history.position((Long) id))
                .map(position -> position == null ? 0L : position.timestampMicros())
                .toList();
    }

    private void gather(MetaCall call, MatchPolicy match, Uri uri, EventHistoryArguments filter) {
        RouterSession caller = call.caller();
        Uri topic = filter.topic();
        Payload arguments =
                Payload.of(
                        call.id(0, "subscription"),
                        match.wireName(),
                        uri.toString(),
                        topic == null ? "" : topic.toString(),
                        IdentityCodec.encode(caller.identity()),
                        filter.from().timestampMicros(),
                        filter.from().publication(),
                        filter.to().timestampMicros(),
                        filter.to().publication(),
                        filter.isReverse(),
                        (long) filter.limit());
        var query = new Message.Call(call.validator().id(), Dict.EMPTY, EVENTS, arguments);
        var strategy = filter.isReverse() ? MergeStrategy.LATEST : MergeStrategy.EARLIEST;
        ScatterGather.call(
                caller, query, strategy, filter.limit(), realm.remoteRealms(), this::queryLocal);
    }

    /** Responds with the matching events in this node's history. */
    private void queryLocal(MetaCall call) {
        long subscription = call.id(0, "subscription");
        MatchPolicy match = MatchPolicy.of(Dict.of("match", call.string(1, "match")));
        String topic = call.string(3, "topic");
        var query =
                new HistoryQuery(
                        match,
                        Uri.of(call.string(2, "uri")),
                        topic.isEmpty() ? null : Uri.of(topic),
                        IdentityCodec.decode(MetaCall.dict("identity", call.get(4))),
                        position(call, 5, "from"),
                        position(call, 7, "to"),
                        (Boolean) call.required(9, "reverse"),
                        ((Number) call.required(10, "limit")).intValue());
        realm.broker()
                .history()
                .find(call.caller(), query, events -> respond(call, query, subscription, events));
    }

    /** Reads a position from two consecutive arguments. */
    private static EventPosition position(MetaCall call, int index, String name) {
        return new EventPosition(
                (Long) call.required(index, name), (Long) call.required(index + 1, name));
    }

    /** Decodes all events of the result within one budget. */
    private static void respond(
            MetaCall call, HistoryQuery query, long subscription, List<HistoryEvent> events) {
        var budget = new DecodeBudget();
        var page = new ArrayList<Object>();
        try {
            for (HistoryEvent event : events.subList(0, Math.min(events.size(), query.limit()))) {
                Object decoded =
                        EventHistoryResults.toNodeResult(event, subscription, query.match());
                budget.charge(DecodeBudget.sizeOf(decoded));
                page.add(decoded);
            }
        } catch (DecodeLimitException e) {
            call.reject(
                    WampError.PAYLOAD_SIZE_EXCEEDED,
                    "the decoded events are too large; use a lower limit");
            return;
        }
        call.respond(page.toArray());
    }
}
