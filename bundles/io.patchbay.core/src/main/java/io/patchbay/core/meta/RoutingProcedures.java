package io.patchbay.core.meta;

import static io.patchbay.api.management.ManagementProcedure.inRealm;
import static io.patchbay.api.management.ManagementProcedure.ofSession;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.session.Identity;
import io.patchbay.core.broker.Subscription;
import io.patchbay.core.dealer.Registration;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.realm.RealmRegistry;
import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.SessionDetails;
import io.patchbay.wamp.Ids;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The management procedures {@code bondy.session.*}, {@code bondy.registration.*} and {@code
 * bondy.subscription.*}. The router's internal registrations are hidden. Thread-safe.
 */
public final class RoutingProcedures implements ManagementProcedures {
    static final String SUBSCRIBERS = "subscribers";
    private static final String PROCEDURE = "procedure";

    private final RealmRegistry realms;

    public RoutingProcedures(RealmRegistry realms) {
        this.realms = realms;
    }

    @Override
    public Collection<ManagementProcedure> procedures() {
        return List.of(
                ofSession("session.self", this::self),
                inRealm("registration.list", this::registrations),
                inRealm("registration.get", call -> views(call).registration(), "registration"),
                inRealm("registration.summary", call -> views(call).registrationSummary()),
                inRealm("registration.callee.list", this::callees).withOptionalArgs(PROCEDURE),
                inRealm("registration.callee.get", call -> views(call).callee(), "session"),
                inRealm("subscription.list", this::subscriptions),
                inRealm("subscription.get", call -> views(call).subscription(), "subscription"),
                inRealm("subscription.summary", call -> views(call).subscriptionSummary()));
    }

    private RegistryViews views(ManagementCall call) {
        return new RegistryViews(realm(call), call, caller(call));
    }

    private Realm realm(ManagementCall call) {
        return realms.find(call.realm())
                .orElseThrow(
                        () ->
                                ManagementError.exception(
                                        ManagementError.NOT_FOUND,
                                        "there is no realm '" + call.realm() + "'"));
    }

    private RouterSession caller(ManagementCall call) {
        return realms.find(call.caller().realm())
                .map(realm -> realm.session(call.caller().id()))
                .orElseThrow(
                        () ->
                                ManagementError.exception(
                                        ManagementError.NOT_IN_SESSION,
                                        "the caller's session has ended"));
    }

    private CompletionStage<Payload> self(ManagementCall call) {
        RouterSession session = caller(call);
        Identity identity = session.identity();
        Map<String, Object> details = SessionDetails.of(session);
        details.put("realm", session.realm().toString());
        details.put("x_authroles", identity.activeRoles());
        details.put(
                "x_meta", Objects.requireNonNullElse(identity.authextra().get("meta"), Map.of()));
        return completed(Payload.of(details));
    }

    static CompletionStage<Payload> completed(Payload payload) {
        return CompletableFuture.completedStage(payload);
    }

    private CompletionStage<Payload> registrations(ManagementCall call) {
        var list =
                page(call, realm(call).dealer().registry()::from, RoutingProcedures::isVisible)
                        .stream()
                        .map(registration -> details(call, registration))
                        .toList();
        return completed(call.listResult(list));
    }

    static Map<String, Object> details(ManagementCall call, Registration registration) {
        Map<String, Object> details =
                details(
                        call,
                        "registration",
                        registration.id(),
                        registration.procedure(),
                        registration.match(),
                        registration.created());
        details.put("invoke", registration.policy().wireName());
        details.put("callees", calleeCount(registration));
        addNodes(details, registration.remoteNodes());
        return details;
    }

    /** Returns {@code false} for registrations that have only trusted callees. */
    static boolean isVisible(Registration registration) {
        return calleeCount(registration) > 0;
    }

    /** Returns the number of callees on all nodes, excluding local trusted sessions. */
    static int calleeCount(Registration registration) {
        int remoteCount = registration.calleeCount() - registration.callees().size();
        return LocalRegistryQueries.sessions(registration).size() + Math.max(0, remoteCount);
    }

    /** Adds the names of the other nodes that have callees or subscribers, if any. */
    private static void addNodes(Map<String, Object> details, List<String> nodes) {
        if (!nodes.isEmpty()) {
            details.put("other_nodes", nodes);
        }
    }

    private CompletionStage<Payload> subscriptions(ManagementCall call) {
        return views(call)
                .subscriptions(
                        page(call, realm(call).broker().registry()::from, subscription -> true),
                        call::listResult);
    }

    static Map<String, Object> details(ManagementCall call, Subscription subscription) {
        Map<String, Object> details =
                details(
                        call,
                        "subscription",
                        subscription.id(),
                        subscription.topic(),
                        subscription.match(),
                        subscription.created());
        details.put(SUBSCRIBERS, (long) subscription.subscriberCount());
        addNodes(details, subscription.remoteNodes());
        return details;
    }

    private static Map<String, Object> details(
            ManagementCall call,
            String type,
            long id,
            Uri uri,
            MatchPolicy match,
            Instant created) {
        var details = new LinkedHashMap<String, Object>();
        details.put("type", type);
        details.put("realm_uri", call.realm().toString());
        details.put("entry_id", id);
        details.put("uri", uri.toString());
        details.put("match_policy", match.wireName());
        details.put("created", created.toString());
        return details;
    }

    /** Returns one page in ascending ID order. Concurrent changes may or may not be reflected. */
    private static <E> List<E> page(
            ManagementCall call, Function<Long, Iterator<E>> from, Predicate<E> filter) {
        int limit = call.limit();
        Iterator<E> entries = from.apply(call.longKwarg("after", Ids.MAX, 0) + 1);
        var page = new ArrayList<E>();
        while (page.size() < limit && entries.hasNext()) {
            E entry = entries.next();
            if (filter.test(entry)) {
                page.add(entry);
            }
        }
        return page;
    }

    /** Lists callee sessions, optionally filtered by procedure URI or registration ID. */
    private CompletionStage<Payload> callees(ManagementCall call) {
        return views(call).callees(procedure(call));
    }

    private Object procedure(ManagementCall call) {
        if (call.arguments().get(PROCEDURE) instanceof Long) {
            return views(call).registration(call.idArg(PROCEDURE)).id();
        }
        return call.has(PROCEDURE) ? call.stringArg(PROCEDURE) : LocalRegistryQueries.ANY;
    }
}
