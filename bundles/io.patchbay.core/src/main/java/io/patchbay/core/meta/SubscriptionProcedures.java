package io.patchbay.core.meta;

import io.patchbay.core.broker.Subscription;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.realm.RealmSession;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Implements {@code wamp.subscription.*}.
 *
 * <p>Specification: Advanced Profile, "Subscriptions Meta API".
 */
final class SubscriptionProcedures {
    private final Realm realm;
    private final RegistryQueries<Subscription> queries;
    private final EventHistoryProcedures history;

    SubscriptionProcedures(Realm realm) {
        this.realm = realm;
        this.queries =
                new RegistryQueries<>(
                        realm.broker().registry(),
                        Subscription::id,
                        Subscription::match,
                        "subscription",
                        WampError.NO_SUCH_SUBSCRIPTION);
        this.history = new EventHistoryProcedures(realm, queries);
    }

    EventHistoryProcedures history() {
        return history;
    }

    Map<String, MetaProcedure> byName() {
        return Map.of(
                "list", queries::list,
                "lookup", queries::lookup,
                "match", this::match,
                "get", this::get,
                "list_subscribers", this::listSubscribers,
                "count_subscribers", this::countSubscribers,
                "remove_subscriber",
                        new RevocationProcedure(
                                        realm,
                                        RealmSession::revokeSubscription,
                                        "subscription",
                                        WampError.NO_SUCH_SUBSCRIPTION)
                                ::handle);
    }

    /**
     * Responds with the IDs of the subscriptions matching the topic, or {@code null} if there are
     * none.
     */
    private void match(MetaCall call) {
        var collector = new PageCollector(PageRequest.of(call));
        realm.broker()
                .registry()
                .forEachMatch(
                        Uri.of(call.string(0, "topic")),
                        subscription -> collector.offer(subscription.id()));
        List<Long> ids = collector.ids();
        call.respondWith(ids.isEmpty() ? null : ids);
    }

    private void get(MetaCall call) {
        Subscription subscription = queries.find(call);
        if (subscription != null) {
            call.respond(details(subscription));
        }
    }

    static Map<String, Object> details(Subscription subscription) {
        var details = new LinkedHashMap<String, Object>();
        details.put("id", subscription.id());
        details.put("created", RegistryQueries.formatTime(subscription.created()));
        details.put("uri", subscription.topic().toString());
        details.put("match", subscription.match().wireName());
        return details;
    }

    private void listSubscribers(MetaCall call) {
        Subscription subscription = queries.find(call);
        if (subscription == null) {
            return;
        }
        var collector = new PageCollector(PageRequest.of(call));
        Runnable resume = call.caller().suspend();
        subscription.visit(
                call.caller().loopState(),
                collector::offer,
                () -> {
                    resume.run();
                    call.respond(collector.ids());
                });
    }

    private void countSubscribers(MetaCall call) {
        Subscription subscription = queries.find(call);
        if (subscription != null) {
            call.respond(subscription.subscriberCount());
        }
    }
}
