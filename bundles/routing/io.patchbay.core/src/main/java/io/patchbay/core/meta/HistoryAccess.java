package io.patchbay.core.meta;

import static io.patchbay.core.meta.MetaCallException.invalidArgument;

import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Identity;
import io.patchbay.core.broker.EventLogBinding;
import io.patchbay.core.broker.HistoryEvent;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.session.RouterSession;
import io.patchbay.spi.history.EventLogs;
import io.patchbay.spi.history.HistoryCall;
import io.patchbay.spi.history.LogId;
import io.patchbay.spi.history.LoggedEvent;
import io.patchbay.spi.realm.AccountPermissions;
import io.patchbay.spi.realm.Feature;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Authorizes the calls of the history procedures, and passes them to the {@link EventLogs}. Without
 * that service they fail with an error that clients retry. Each method runs on the caller's loop.
 */
final class HistoryAccess {
    private static final Uri NO_HISTORY = Uri.of("wamp.error.history_unavailable");

    private final Realm realm;
    private final SubscriptionProcedures subscriptions;
    private final Map<RouterSession, Map<Long, PendingHistoryCall>> bySession =
            new ConcurrentHashMap<>();

    HistoryAccess(Realm realm, SubscriptionProcedures subscriptions) {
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

    private void read(MetaCall call) {
        Uri topic = Uri.of(call.string(0, "topic"));
        MatchPolicy match = match(call);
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

    private static MatchPolicy match(MetaCall call) {
        Object value = call.get("match");
        for (MatchPolicy policy : MatchPolicy.values()) {
            if (value == null || policy.wireName().equals(value)) {
                return policy; // the first is the default
            }
        }
        throw invalidArgument("match", value, "exact, prefix or wildcard");
    }

    private void startRead(MetaCall call, MatchPolicy match, Uri topic) {
        List<LogId> logs = logsCovering(match, topic);
        RouterSession caller = call.caller();
        AccountPermissions permissions = caller.permissions();
        dispatch(
                call,
                event ->
                        match.matches(topic, event.topic())
                                && HistoryEvent.isAddressedTo(event, caller, permissions),
                () -> checkStillGranted(realm, caller, match, topic),
                (service, pending) -> service.read(pending, logs, match, topic));
    }

    private void unsubscribe(MetaCall call) {
        dispatch(call, event -> false, () -> {}, EventLogs::unsubscribe);
    }

    private void getEvents(MetaCall call) {
        subscriptions.resolve(
                call,
                (match, uri) -> whenAuthorized(call, match, uri, () -> query(call, match, uri)));
    }

    private void query(MetaCall call, MatchPolicy match, Uri topic) {
        long subscription = call.id(0, "subscription");
        LogId log = logsCovering(match, topic).getFirst();
        Identity caller = call.caller().identity();
        AccountPermissions permissions = call.caller().permissions();
        dispatch(
                call,
                event ->
                        match.matches(topic, event.topic())
                                && HistoryEvent.isVisibleTo(event, caller, permissions),
                () -> checkStillGranted(realm, call.caller(), match, topic),
                (service, pending) -> service.getEvents(pending, log, subscription, match));
    }

    /** Runs a task if the caller may subscribe to the pattern, and otherwise rejects the call. */
    static void whenAuthorized(MetaCall call, MatchPolicy match, Uri pattern, Runnable task) {
        Runnable authorized =
                () -> {
                    if (call.passes(it -> it.authorizeOrReject(Action.SUBSCRIBE, pattern, match))) {
                        task.run();
                    }
                };
        Dict options = match == MatchPolicy.EXACT ? Dict.EMPTY : Dict.of("match", match.wireName());
        call.whenAuthorizationReady(Action.SUBSCRIBE, pattern, match, options, authorized);
    }

    /** Applies a revocation during the wait, as it would end a subscription. */
    static void checkStillGranted(
            Realm realm, RouterSession caller, MatchPolicy match, Uri pattern) {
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

    /** Starts a procedure. Its call ends at the latest with the session. */
    private void dispatch(
            MetaCall call,
            Predicate<LoggedEvent> filter,
            Runnable checkAccess,
            BiConsumer<EventLogs, HistoryCall> procedure) {
        EventLogBinding binding = realm.broker().history().binding();
        EventLogs service = binding.service();
        if (service == null) {
            throw new MetaCallException(
                    WampError.UNAVAILABLE, "the event log bundle is not running");
        }
        RouterSession caller = call.caller();
        Map<Long, PendingHistoryCall> calls = callsOf(caller);
        long request = call.validator().id();
        if (calls.size() >= caller.limits().maxPendingCalls()) {
            throw new MetaCallException(
                    WampError.UNAVAILABLE,
                    "pending call limit reached: this session has %s pending reads"
                            .formatted(calls.size()));
        }
        if (calls.containsKey(request)) {
            throw new MetaCallException(
                    WampError.INVALID_ARGUMENT,
                    "request id " + request + " is in use by a pending call");
        }
        var opened =
                new PendingHistoryCall(
                        call, binding, filter, checkAccess, () -> calls.remove(request));
        calls.put(request, opened);
        opened.run(() -> procedure.accept(service, opened));
    }

    private Map<Long, PendingHistoryCall> callsOf(RouterSession caller) {
        Map<Long, PendingHistoryCall> existing = bySession.get(caller);
        if (existing != null) {
            return existing;
        }
        // Unlike a hash table, a tree does not keep the size that it once had.
        var calls = new TreeMap<Long, PendingHistoryCall>();
        bySession.put(caller, calls);
        caller.addCloseListener(
                () -> {
                    bySession.remove(caller);
                    List.copyOf(calls.values()).forEach(PendingHistoryCall::end);
                });
        return calls;
    }

    /** Ends a call with {@code wamp.error.canceled}, if it is still waiting. */
    void cancel(RouterSession caller, long request) {
        PendingHistoryCall call = bySession.getOrDefault(caller, Map.of()).get(request);
        if (call != null) {
            call.reject(WampError.CANCELED, "the call was canceled");
        }
    }
}
