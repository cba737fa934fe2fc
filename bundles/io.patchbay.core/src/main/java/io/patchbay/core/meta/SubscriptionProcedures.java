package io.patchbay.core.meta;

import io.patchbay.core.broker.Subscription;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.realm.RealmSession;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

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
        var collector = new PageCollector(PageRequest.of(call));
        registry.forEachMatch(
                Uri.of(call.string(0, "topic")), found -> collector.offer(found.id()));
        List<Long> ids = collector.ids();
        call.respondWith(ids.isEmpty() ? null : ids);
    }

    private void listSubscribers(MetaCall call) {
        Subscription subscription = find(call);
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
}
