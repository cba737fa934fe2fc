package io.patchbay.core.broker;

import io.patchbay.api.permission.Action;
import io.patchbay.core.session.EncodedEvent;
import io.patchbay.core.session.RouterSession;
import io.patchbay.spi.relay.RelayOptions;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message.Event;
import io.patchbay.wamp.Uri;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Adds to an event the options that a relay must publish it with on the other router. See {@link
 * RelayOptions}.
 */
final class RelayedEvent {
    private RelayedEvent() {}

    /** Returns whether the session is known to be a relay. Any client could claim to be one. */
    static boolean isAuthorized(RouterSession relay, Uri topic) {
        return relay.isTrusted()
                || relay.permissions().isGranted(Action.RELAY, topic, MatchPolicy.EXACT);
    }

    /**
     * Returns whether the relay may receive the event. An eligible list names the final receivers,
     * so an authorized relay is exempt from it.
     */
    static boolean isEligible(RouterSession relay, Uri topic, SubscriberFilter filter) {
        return filter.includes(relay)
                || (isAuthorized(relay, topic) && filter.withoutEligibleLists().includes(relay));
    }

    /** Returns the event as the relay receives it. Runs on the relay's event loop. */
    static EncodedEvent of(RouterSession relay, EncodedEvent event, Publication publication) {
        var options = new LinkedHashMap<String, Object>();
        for (String name : PublishOptions.FORWARDED) {
            Object value = publication.options.get(name);
            if (value != null) {
                options.put(name, value);
            }
        }
        options.putAll(lists(relay, publication.topic, publication.filter));
        return options.isEmpty() ? event : withOptions(event.event(), options);
    }

    /** Returns a retained event as the relay receives it. Runs on the relay's event loop. */
    static EncodedEvent ofRetained(Subscriber subscriber, RetainedEvent event) {
        RouterSession relay = subscriber.session;
        var options = new LinkedHashMap<>(lists(relay, event.topic(), event.filter()));
        long age = relay.context().clock().nextAfter(0) - event.publishedMicros();
        options.put(PublishOptions.RETAIN, true);
        options.put(RelayOptions.RETAINED_AGE, Math.max(age, 0));
        if (event.mode() == RetainMode.EXPIRING) {
            options.put(
                    PublishOptions.RETAINED_TTL, event.remainingSeconds(relay.loop().nanoTime()));
        }
        return withOptions(event.toEvent(subscriber.subscription), options);
    }

    private static Map<String, Object> lists(
            RouterSession relay, Uri topic, SubscriberFilter filter) {
        return filter.lists().isEmpty() || maySeeLists(relay, topic)
                ? filter.options()
                : Map.of("eligible", List.of()); // without the lists, no receiver is safe
    }

    /** The lists reveal the identities of other clients. */
    private static boolean maySeeLists(RouterSession relay, Uri topic) {
        return isAuthorized(relay, topic)
                || relay.permissions()
                        .isGranted(Action.DISCLOSE_PUBLISHER, topic, MatchPolicy.EXACT);
    }

    private static EncodedEvent withOptions(Event event, Map<String, Object> options) {
        Dict details = event.details().with(RelayOptions.DETAIL, options);
        return new EncodedEvent(
                new Event(event.subscription(), event.publication(), details, event.payload()),
                null);
    }
}
