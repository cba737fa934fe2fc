package io.patchbay.core.meta;

import io.patchbay.api.permission.Action;
import io.patchbay.api.permission.SessionPermissions;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.WampException;
import io.patchbay.core.broker.HistoryEvent;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.session.RouterSession;
import io.patchbay.spi.history.EventLogs;
import io.patchbay.spi.history.EventPage;
import io.patchbay.spi.history.EventQuery;
import io.patchbay.spi.history.EventReader;
import io.patchbay.spi.history.LogId;
import io.patchbay.spi.history.LoggedEvent;
import io.patchbay.spi.history.ReadRequest;
import io.patchbay.spi.history.SubscriptionName;
import io.patchbay.spi.realm.Feature;
import io.patchbay.wamp.DecodedPayload;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;
import io.patchbay.wamp.format.Format;
import io.patchbay.wamp.format.ValueReader;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Implements {@code wamp.history.*} and {@code wamp.subscription.get_events} on this node's copy of
 * the event logs.
 *
 * <p>Specification: Advanced Profile, "Event History".
 */
final class EventHistoryProcedures {
    private static final Uri NO_HISTORY = Uri.of("wamp.error.history_unavailable");

    /** The heap size of the fields of an event in a result, in addition to its body. */
    private static final int FIELD_BYTES = 512;

    private final Realm realm;
    private final SubscriptionProcedures subscriptions;
    private final HistoryCalls calls = new HistoryCalls();

    /** The subscription of a query, which may exist only on another node. */
    private record Queried(long id, MatchPolicy match, Uri uri) {}

    /** The shape of an event in a result. */
    private interface Formatter {
        /** Adds the fields that not all shapes have. */
        void addFields(Map<String, Object> fields, LoggedEvent event, Dict details);
    }

    EventHistoryProcedures(Realm realm, SubscriptionProcedures subscriptions) {
        this.realm = realm;
        this.subscriptions = subscriptions;
    }

    /** Returns the procedures by their names below {@code wamp}. */
    Map<String, MetaProcedure> byName() {
        return Map.of(
                "history.read", this::read,
                "history.unsubscribe", this::unsubscribe,
                "subscription.get_events", this::getEvents);
    }

    void cancel(RouterSession caller, long request) {
        calls.cancel(caller, request);
    }

    private void read(MetaCall call) {
        Uri topic = Uri.of(call.string(0, "topic"));
        MatchPolicy match = HistoryReadArguments.match(call);
        if (match != MatchPolicy.EXACT
                && !realm.policy().isEnabled(Feature.PATTERN_BASED_SUBSCRIPTION)) {
            throw new MetaCallException(
                    WampError.OPTION_NOT_ALLOWED,
                    "feature pattern_based_subscription is disabled in this realm");
        }
        if (call.passes(validator -> validator.validateOrReject(topic, match))) {
            whenAuthorized(call, match, topic, () -> startRead(call, match, topic));
        }
    }

    private void startRead(MetaCall call, MatchPolicy match, Uri topic) {
        ReadRequest request =
                HistoryReadArguments.request(call, logsCovering(match, topic), match, topic);
        EventLogs logs = service();
        int length =
                topic.toString().length()
                        + Objects.requireNonNullElse(request.after(), "").length();
        RouterSession caller = call.caller();
        SessionPermissions permissions = caller.permissions();
        HistoryCall pending = calls.open(call, length);
        EventReader reader =
                pending.reader(
                        event ->
                                request.match().matches(request.topic(), event.topic())
                                        && HistoryEvent.isAddressedTo(event, caller, permissions));
        read(pending, caller, logs, request, reader);
    }

    private void read(
            HistoryCall call,
            RouterSession caller,
            EventLogs logs,
            ReadRequest request,
            EventReader reader) {
        call.await(
                logs.read(request, reader),
                page -> {
                    checkStillGranted(caller, request.match(), request.topic());
                    int count = page.events().size();
                    if (tryRespond(call, page)) {
                        return;
                    }
                    if (count > 1) {
                        read(call, caller, logs, request.withLimit(count / 2), reader);
                    } else if (count == 1) {
                        call.fail(undeliverableEvent(page.position()));
                    } else {
                        call.reject(WampError.PAYLOAD_SIZE_EXCEEDED, MetaCall.TOO_LARGE);
                    }
                });
    }

    /** Returns a gap, which is the one error after which every reader moves on. */
    private static WampException undeliverableEvent(String positionAfterEvent) {
        return new WampException(
                EventLogs.GAP,
                Payload.of(
                        List.of("the next event is too large or too deeply nested for the caller"),
                        Map.of("position", positionAfterEvent, "oldest", positionAfterEvent)));
    }

    private boolean tryRespond(HistoryCall call, EventPage page) {
        try (DecodeBudget budget = call.openDecodeBudget()) {
            var result = new LinkedHashMap<String, Object>();
            result.put("events", format(page, EventHistoryProcedures::addPageFields, budget));
            result.put("position", page.position());
            result.put("more", page.hasMore());
            result.put("unreachable", page.unreachableNodes());
            return call.tryRespond(Dict.EMPTY, Payload.of(result));
        } catch (DecodeLimitException e) {
            // A lack of memory must not make the reader skip the event.
            if (e.isTemporary() && page.events().size() == 1) {
                throw new MetaCallException(WampError.UNAVAILABLE, String.valueOf(e.getMessage()));
            }
            return false;
        }
    }

    private static void addPageFields(Map<String, Object> fields, LoggedEvent event, Dict details) {
        fields.put("topic", event.topic().toString());
        fields.put("details", details.asMap());
    }

    private void unsubscribe(MetaCall call) {
        SubscriptionName name = HistoryReadArguments.subscription(call.caller(), call.get(0));
        EventLogs logs = service();
        HistoryCall pending = calls.open(call, 0);
        pending.await(
                logs.unsubscribe(name),
                existed -> pending.tryRespond(Dict.EMPTY, Payload.of(existed)));
    }

    private void getEvents(MetaCall call) {
        boolean followsCrossbar = realm.policy().followsCrossbar();
        EventHistoryArguments arguments = EventHistoryArguments.of(call, followsCrossbar);
        long id = call.id(0, "subscription");
        subscriptions.resolve(
                call,
                (match, uri) -> {
                    var subscription = new Queried(id, match, uri);
                    whenAuthorized(
                            call,
                            match,
                            uri,
                            () -> query(call, subscription, arguments, followsCrossbar));
                });
    }

    private void query(
            MetaCall call,
            Queried subscription,
            EventHistoryArguments arguments,
            boolean followsCrossbar) {
        MatchPolicy match = subscription.match();
        Identity caller = call.caller().identity();
        SessionPermissions permissions = call.caller().permissions();
        LogId log = logsCovering(match, subscription.uri()).getFirst();
        EventLogs logs = service();
        HistoryCall pending = calls.open(call, 0);
        EventReader reader =
                pending.reader(
                        event ->
                                match.matches(subscription.uri(), event.topic())
                                        && arguments.selects(event)
                                        && HistoryEvent.isVisibleTo(event, caller, permissions));
        Formatter shape =
                followsCrossbar
                        ? this::addCrossbarFields
                        : (fields, event, details) ->
                                addSpecifiedFields(fields, event, details, subscription);
        pending.await(
                logs.query(
                        new EventQuery(
                                log, arguments.bounds(), arguments.isReverse(), arguments.limit()),
                        reader),
                page -> {
                    checkStillGranted(call.caller(), match, subscription.uri());
                    try (DecodeBudget budget = pending.openDecodeBudget()) {
                        respond(pending, page, format(page, shape, budget), followsCrossbar);
                    } catch (DecodeLimitException e) {
                        pending.reject(
                                WampException.of(e).error(),
                                e.getMessage() + "; use a lower limit");
                    }
                });
    }

    private static void respond(
            HistoryCall call, EventPage page, List<Object> events, boolean isOneList) {
        List<String> missing = page.unreachableNodes();
        Dict details =
                missing.isEmpty() ? Dict.EMPTY : Dict.of(ScatterGather.UNANSWERED_NODES, missing);
        Payload result = Payload.of(isOneList ? List.<Object>of(events) : events, Map.of());
        if (!call.tryRespond(details, result)) {
            call.reject(WampError.PAYLOAD_SIZE_EXCEEDED, MetaCall.TOO_LARGE);
        }
    }

    private static void addSpecifiedFields(
            Map<String, Object> fields, LoggedEvent event, Dict details, Queried subscription) {
        boolean isPattern = subscription.match() != MatchPolicy.EXACT;
        fields.put("subscription", subscription.id());
        fields.put(
                "details",
                (isPattern ? details.with("topic", event.topic().toString()) : details).asMap());
    }

    /** Unlike Crossbar, this names the publisher only if the event disclosed it. */
    @SuppressWarnings("NullAway") // payload maps may contain null
    private void addCrossbarFields(Map<String, Object> fields, LoggedEvent event, Dict details) {
        addPageFields(fields, event, details);
        fields.put("time_ns", TimeUnit.MILLISECONDS.toNanos(event.timeMillis()));
        fields.put("realm", realm.uri().toString());
        fields.put("session_id", details.get("publisher"));
        fields.put("authid", details.get("publisher_authid"));
        fields.put("authrole", details.get("publisher_authrole"));
    }

    private List<Object> format(EventPage page, Formatter shape, DecodeBudget budget) {
        var events = new ArrayList<Object>(page.events().size());
        Function<String, Format> formats = memoized(this::requireFormat);
        Function<Format, ValueReader> readers = memoized(Format::newReader);
        Function<Long, String> timestamps =
                memoized(millis -> RegistryProcedures.formatTime(Instant.ofEpochMilli(millis)));
        for (LoggedEvent logged : page.events()) {
            budget.charge(FIELD_BYTES);
            HistoryEvent event = HistoryEvent.decode(logged, formats, budget);
            DecodedPayload payload = event.payload().decode(budget, readers);
            var fields = new LinkedHashMap<String, Object>();
            fields.put("timestamp", timestamps.apply(logged.timeMillis()));
            fields.put("publication", logged.publication());
            shape.addFields(fields, logged, event.details());
            fields.put("args", payload.args());
            fields.put("kwargs", payload.kwargs());
            events.add(fields);
        }
        return events;
    }

    private static <K, V> Function<K, V> memoized(Function<K, V> function) {
        var results = new HashMap<K, V>();
        return key -> results.computeIfAbsent(key, function);
    }

    private Format requireFormat(String name) {
        Format format = realm.broker().history().binding().format(name);
        if (format == null) {
            throw new MetaCallException(
                    WampError.UNAVAILABLE,
                    "an event needs serializer " + name + ", which this node does not have");
        }
        return format;
    }

    /** Runs a task if the caller may subscribe to the pattern, and otherwise rejects the call. */
    private static void whenAuthorized(
            MetaCall call, MatchPolicy match, Uri pattern, Runnable task) {
        Runnable authorized =
                () -> {
                    try {
                        if (call.caller().isOpen()
                                && call.passes(
                                        validator ->
                                                validator.authorizeOrReject(
                                                        Action.SUBSCRIBE, pattern, match))) {
                            task.run();
                        }
                    } catch (MetaCallException e) {
                        call.reject(e.error, String.valueOf(e.getMessage()));
                    }
                };
        Dict options = match == MatchPolicy.EXACT ? Dict.EMPTY : Dict.of("match", match.wireName());
        call.caller()
                .authorization()
                .whenReady(Action.SUBSCRIBE, pattern, match, options, authorized);
    }

    /** Applies a revocation during the wait, as it would end a subscription. */
    private void checkStillGranted(RouterSession caller, MatchPolicy match, Uri pattern) {
        if (caller.isTrusted()) {
            return;
        }
        if (realm.isSuspended()) {
            throw new MetaCallException(
                    WampError.UNAVAILABLE, "the permissions are being reloaded");
        }
        if (!caller.permissions().isGranted(Action.SUBSCRIBE, pattern, match)) {
            throw new MetaCallException(
                    WampError.NOT_AUTHORIZED, "wamp.subscribe on '" + pattern + "' is not granted");
        }
    }

    private List<LogId> logsCovering(MatchPolicy match, Uri pattern) {
        List<LogId> logs = realm.broker().history().logsCovering(match, pattern);
        if (logs.isEmpty()) {
            throw new MetaCallException(
                    NO_HISTORY, "no single history rule covers '" + pattern + "'");
        }
        return logs;
    }

    private EventLogs service() {
        EventLogs service = realm.broker().history().binding().service();
        if (service == null) {
            throw new MetaCallException(
                    WampError.UNAVAILABLE, "the event log bundle is not running");
        }
        return service;
    }
}
