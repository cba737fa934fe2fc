package io.patchbay.core.meta;

import io.patchbay.api.access.Action;
import io.patchbay.core.broker.History;
import io.patchbay.core.broker.HistoryQuery;
import io.patchbay.core.broker.PastEvent;
import io.patchbay.core.broker.Position;
import io.patchbay.core.broker.Subscription;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.session.IdentityCodec;
import io.patchbay.core.session.Request;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.codec.DecodeBudget;
import io.patchbay.wamp.codec.DecodeLimitException;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * {@code wamp.subscription.get_events}. Each node remembers what was published there, so all are
 * asked. Specification: Advanced Profile, "Event History".
 */
final class EventHistory {
    private static final Uri EVENTS = Uri.of("wamp.subscription.events");
    private static final Uri PLACES = Uri.of("wamp.subscription.places");

    private final Realm realm;
    private final Entries<Subscription> entries;

    EventHistory(Realm realm, Entries<Subscription> entries) {
        this.realm = realm;
        this.entries = entries;
    }

    /** What other nodes may ask. */
    Map<Uri, MetaProcedure> questions() {
        return Map.of(
                EVENTS, this::find, PLACES, call -> call.answerWith(places(call.list(0, ""))));
    }

    void getEvents(MetaCall call) {
        EventFilter filter = EventFilter.of(call);
        Subscription subscription = entries.find(call);
        if (subscription == null) {
            return;
        }
        call.caller()
                .whenDecided(
                        Action.SUBSCRIBE,
                        subscription.topic(),
                        subscription.match(),
                        () -> getEvents(call, subscription, filter));
    }

    /** Whoever may not subscribe to it may not know what has been. */
    private void getEvents(MetaCall call, Subscription subscription, EventFilter filter) {
        if (call.request()
                .isAllowed(Action.SUBSCRIBE, subscription.topic(), subscription.match())) {
            locate(call, filter, placed -> gather(call, subscription, placed));
        }
    }

    /** Finds out when those publications were that are borders, on whichever node. */
    private void locate(MetaCall call, EventFilter filter, Consumer<EventFilter> then) {
        if (filter.borders().isEmpty()) {
            then.accept(filter);
            return;
        }
        List<Object> ids = new ArrayList<>();
        filter.borders().forEach(border -> ids.add(border.publication()));
        List<Long> here = places(ids);
        RouterSession caller = call.caller();
        Runnable resume = caller.suspend();
        Survey.ask(caller, realm, PLACES, Payload.of((Object) ids))
                .thenAccept(
                        survey -> {
                            resume.run();
                            var places = new HashMap<Long, Position>();
                            add(places, ids, here);
                            survey.answers().forEach(answer -> add(places, ids, answer));
                            try {
                                then.accept(filter.placed(places));
                            } catch (InvalidArgument e) {
                                call.refuse(e.error(), String.valueOf(e.getMessage()));
                            }
                        });
    }

    private static void add(Map<Long, Position> places, List<Object> ids, List<Long> moments) {
        for (int i = 0; i < moments.size(); i++) {
            long publication = (Long) ids.get(i);
            if (moments.get(i) != 0) {
                places.put(publication, new Position(moments.get(i), publication));
            }
        }
    }

    /** When each was published; 0 for those that are not remembered here. */
    private List<Long> places(List<Object> publications) {
        History history = realm.broker().history();
        return publications.stream()
                .map(id -> history.position((Long) id))
                .map(position -> position == null ? 0L : position.moment())
                .toList();
    }

    private void gather(MetaCall call, Subscription subscription, EventFilter filter) {
        RouterSession caller = call.caller();
        Uri topic = filter.topic();
        Message.Call question =
                call.with(
                        EVENTS,
                        Payload.of(
                                subscription.id(),
                                subscription.match().wireName(),
                                subscription.topic().toString(),
                                topic == null ? "" : topic.toString(),
                                IdentityCodec.encode(caller.identity()),
                                filter.from().moment(),
                                filter.from().publication(),
                                filter.to().moment(),
                                filter.to().publication(),
                                filter.isReverse(),
                                (long) filter.limit()));
        Gathering.begin(
                caller,
                question,
                filter.isReverse() ? Combination.LATEST : Combination.EARLIEST,
                new Page(filter.limit(), 0),
                realm.neighbours().outposts(realm),
                answer -> {
                    RouterSession inquirer = Inquirer.open(caller, answer);
                    find(new MetaCall(inquirer, Request.of(inquirer, question), question));
                });
    }

    /** Answers what this node remembers. */
    private void find(MetaCall call) {
        long subscription = call.id(0, "subscription");
        MatchPolicy match = MatchPolicy.of(Dict.of("match", call.string(1, "match")));
        String topic = call.string(3, "topic");
        var query =
                new HistoryQuery(
                        match,
                        Uri.of(call.string(2, "uri")),
                        topic.isEmpty() ? null : Uri.of(topic),
                        IdentityCodec.decode(MetaCall.dict("identity", call.get(4))),
                        new Position((Long) call.wanted(5, "from"), (Long) call.wanted(6, "from")),
                        new Position((Long) call.wanted(7, "to"), (Long) call.wanted(8, "to")),
                        (Boolean) call.wanted(9, "reverse"),
                        ((Number) call.wanted(10, "limit")).intValue());
        realm.broker()
                .history()
                .find(
                        call.caller(),
                        query,
                        events ->
                                answer(
                                        call,
                                        events.stream().limit(query.limit()).toList(),
                                        subscription,
                                        match));
    }

    /** Decodes all events of the result within one budget. */
    private static void answer(
            MetaCall call, List<PastEvent> events, long subscription, MatchPolicy match) {
        var budget = new DecodeBudget();
        var page = new ArrayList<Object>();
        try {
            for (PastEvent event : events) {
                Object decoded = EventPage.told(event, subscription, match);
                budget.charge(DecodeBudget.sizeOf(decoded));
                page.add(decoded);
            }
        } catch (DecodeLimitException e) {
            call.request()
                    .refuse(
                            WampError.PAYLOAD_SIZE_EXCEEDED,
                            "the decoded events are too large; use a lower limit");
            return;
        }
        call.answer(page.toArray());
    }
}
