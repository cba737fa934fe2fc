package io.patchbay.core.meta;

import io.patchbay.core.broker.Subscription;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.realm.RealmSession;
import io.patchbay.core.registry.MatchCandidates;
import io.patchbay.core.registry.UriPattern;
import io.patchbay.core.remote.RouteSummary;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Implements {@code wamp.subscription.*}.
 *
 * <p>Specification: Advanced Profile, "Subscriptions Meta API".
 */
final class SubscriptionProcedures extends RegistryProcedures<Subscription> {
    SubscriptionProcedures(Realm realm) {
        super(realm, realm.broker().registry(), "subscription", WampError.NO_SUCH_SUBSCRIPTION);
    }

    @Override
    Map<String, MetaProcedure> byName() {
        Map<String, MetaProcedure> byName = super.byName();
        byName.put("match", this::match);
        byName.put("list_subscribers", this::listSubscribers);
        byName.put("count_subscribers", call -> call.respond(find(call).subscriberCount()));
        byName.put("remove_subscriber", this::removeSession);
        return byName;
    }

    @Override
    boolean revoke(RealmSession member, long entry, @Nullable String reason) {
        return member.revokeSubscription(entry, reason);
    }

    /**
     * Responds with the IDs of the subscriptions matching the topic, or {@code null} if there are
     * none.
     */
    private void match(MetaCall call) {
        var collector = new PageCollector(PageRequest.of(call), bytes -> true);
        Uri topic = Uri.of(call.string(0, "topic"));
        var found = new LinkedHashSet<Long>();
        registry.forEachMatch(topic, subscription -> found.add(subscription.id()));
        var candidates = new MatchCandidates(topic);
        Consumer<UriPattern> addRemote =
                route -> found.add(registry.idOf(route.match(), route.uri()));
        remoteRoutes().forEach(routes -> routes.forEachMatch(candidates, addRemote));
        found.forEach(collector::offer);
        List<Long> ids = collector.ids();
        call.respondWith(ids.isEmpty() ? null : ids);
    }

    @Override
    Stream<RouteSummary> remoteRoutes() {
        return Arrays.stream(realm.advertisingRealms()).map(peer -> peer.routes().subscriptions());
    }

    /**
     * Finds the subscription identified by the first argument on any node, and passes its pattern
     * to the callback on the caller's event loop. Rejects the call if there is none.
     */
    void resolve(MetaCall call, BiConsumer<MatchPolicy, Uri> callback) {
        long id = call.id(0, "subscription");
        Subscription local = registry.get(id);
        if (local != null) {
            callback.accept(local.match(), local.uri());
            return;
        }
        ScatterGather.query(
                call,
                realm,
                LocalRegistryQueries.GET_SUBSCRIPTIONS,
                List.of(id),
                remote -> {
                    Object found = remote.values().findAny().orElseThrow(() -> notFound(id));
                    EntryReport report = EntryReport.decode(found);
                    callback.accept(report.match(), report.uri());
                });
    }

    private void listSubscribers(MetaCall call) {
        Subscription subscription = find(call);
        var collector = new PageCollector(PageRequest.of(call), call::tryHold);
        if (!call.tryHold((long) Long.BYTES * subscription.subscriberCount())) {
            call.respondWithIds(List.of()); // no room for the snapshot that the visit takes
            return;
        }
        Runnable resume = call.caller().suspend();
        subscription.visit(
                call.caller(),
                collector::offer,
                () -> {
                    resume.run();
                    call.respondWithIds(collector.ids());
                });
    }
}
