package io.patchbay.core.broker;

import io.patchbay.api.permission.Action;
import io.patchbay.core.session.EncodedEvent;
import io.patchbay.core.session.RouterSession;
import io.patchbay.support.client.RelayOptions;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message.Event;

import java.util.LinkedHashMap;
import java.util.List;

/**
 * Adds to an event the options that a relay must publish it with on the other router. See {@link
 * RelayOptions}.
 */
final class RelayedEvent {
    private RelayedEvent() {}

    /**
     * Returns whether the relay may receive the event. An eligible list names the final receivers.
     * Only this router's own relays are exempt from it, because any client could claim to be one.
     */
    static boolean isEligible(RouterSession relay, Publication publication) {
        SubscriberFilter filter = publication.filter;
        return (relay.isTrusted() ? filter.withoutEligibleLists() : filter).includes(relay);
    }

    /** Returns the event as the relay receives it. Runs on the relay's event loop. */
    static EncodedEvent of(RouterSession relay, EncodedEvent event, Publication publication) {
        SubscriberFilter filter = publication.filter;
        var options = new LinkedHashMap<String, Object>();
        for (String name : PublishOptions.FORWARDED) {
            Object value = publication.options.get(name);
            if (value != null) {
                options.put(name, value);
            }
        }
        if (filter.lists().isEmpty() || maySeeLists(relay, publication)) {
            options.putAll(filter.options());
        } else {
            options.put("eligible", List.of()); // without the lists, no receiver is safe
        }
        return options.isEmpty() ? event : withOptions(event.event(), Dict.of(options));
    }

    /** The lists reveal the identities of other clients. */
    private static boolean maySeeLists(RouterSession relay, Publication publication) {
        return relay.isTrusted()
                || relay.permissions()
                        .isGranted(Action.DISCLOSE_PUBLISHER, publication.topic, MatchPolicy.EXACT);
    }

    private static EncodedEvent withOptions(Event event, Dict options) {
        Dict details = event.details().with(RelayOptions.DETAIL, options.asMap());
        return new EncodedEvent(
                new Event(event.subscription(), event.publication(), details, event.payload()),
                null);
    }
}
