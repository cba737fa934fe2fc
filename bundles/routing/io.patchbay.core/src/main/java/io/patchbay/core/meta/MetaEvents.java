package io.patchbay.core.meta;

import static io.patchbay.spi.realm.Feature.REGISTRATION_META_API;
import static io.patchbay.spi.realm.Feature.SESSION_META_API;
import static io.patchbay.spi.realm.Feature.SUBSCRIPTION_META_API;

import io.patchbay.api.session.Identity;
import io.patchbay.core.broker.Subscription;
import io.patchbay.core.dealer.Registration;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.realm.RealmEventListener;
import io.patchbay.core.remote.RegistryEntry;
import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.SessionDetails;
import io.patchbay.spi.realm.Feature;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import java.util.function.Supplier;

/**
 * Publishes meta events, each on the event loop of the session that caused it. The cost is
 * negligible without subscribers. Registry events are published under the entry lock, so
 * subscribers receive them in the order of the changes.
 *
 * <p>Specification: Advanced Profile, "Meta API".
 */
public final class MetaEvents implements RealmEventListener {
    private static final Uri ON_JOIN = Uri.of("wamp.session.on_join");
    private static final Uri ON_LEAVE = Uri.of("wamp.session.on_leave");

    private static final Uri ON_CREATE_REGISTRATION = Uri.of("wamp.registration.on_create");
    private static final Uri ON_REGISTER = Uri.of("wamp.registration.on_register");
    private static final Uri ON_UNREGISTER = Uri.of("wamp.registration.on_unregister");
    private static final Uri ON_DELETE_REGISTRATION = Uri.of("wamp.registration.on_delete");
    private static final Uri ON_CREATE_SUBSCRIPTION = Uri.of("wamp.subscription.on_create");
    private static final Uri ON_SUBSCRIBE = Uri.of("wamp.subscription.on_subscribe");
    private static final Uri ON_UNSUBSCRIBE = Uri.of("wamp.subscription.on_unsubscribe");
    private static final Uri ON_DELETE_SUBSCRIPTION = Uri.of("wamp.subscription.on_delete");

    private final Realm realm;

    public MetaEvents(Realm realm) {
        this.realm = realm;
    }

    /** Publishes {@code wamp.session.on_join}, except for trusted sessions. */
    @Override
    public void joined(RouterSession session) {
        if (!session.isTrusted()) {
            publish(
                    session,
                    SESSION_META_API,
                    ON_JOIN,
                    () -> Payload.of(SessionDetails.of(session)));
        }
    }

    /** Publishes {@code wamp.session.on_leave}, except for trusted sessions. */
    @Override
    public void left(RouterSession session) {
        if (!session.isTrusted()) {
            Identity identity = session.identity();
            Supplier<Payload> payload =
                    () ->
                            session.policy().followsCrossbar()
                                    ? Payload.of(session.id())
                                    : Payload.of(
                                            session.id(), identity.authid(), identity.authrole());
            publish(session, SESSION_META_API, ON_LEAVE, payload);
        }
    }

    @Override
    public void registered(RouterSession session, Registration registration, boolean isNew) {
        if (isNew) {
            publish(
                    session,
                    REGISTRATION_META_API,
                    ON_CREATE_REGISTRATION,
                    details(session, registration));
        }
        publish(session, REGISTRATION_META_API, ON_REGISTER, ids(session, registration.id()));
    }

    @Override
    public void unregistered(
            RouterSession initiator, RouterSession session, Registration registration) {
        Supplier<Payload> ids = ids(session, registration.id());
        publish(initiator, REGISTRATION_META_API, ON_UNREGISTER, ids);
        if (registration.calleeCount() == 0) {
            publish(initiator, REGISTRATION_META_API, ON_DELETE_REGISTRATION, ids);
        }
    }

    @Override
    public void subscribed(RouterSession session, Subscription subscription, boolean isNew) {
        if (isNew) {
            publish(
                    session,
                    SUBSCRIPTION_META_API,
                    ON_CREATE_SUBSCRIPTION,
                    details(session, subscription));
        }
        publish(session, SUBSCRIPTION_META_API, ON_SUBSCRIBE, ids(session, subscription.id()));
    }

    @Override
    public void unsubscribed(RouterSession session, Subscription subscription, boolean isLast) {
        Supplier<Payload> ids = ids(session, subscription.id());
        publish(session, SUBSCRIPTION_META_API, ON_UNSUBSCRIBE, ids);
        if (isLast) {
            publish(session, SUBSCRIPTION_META_API, ON_DELETE_SUBSCRIPTION, ids);
        }
    }

    private static Supplier<Payload> ids(RouterSession session, long entry) {
        return () -> Payload.of(session.id(), entry);
    }

    private static Supplier<Payload> details(RouterSession session, RegistryEntry entry) {
        return () -> Payload.of(session.id(), RegistryProcedures.details(entry));
    }

    private void publish(
            RouterSession session, Feature feature, Uri topic, Supplier<Payload> payload) {
        if (session.policy().isEnabled(feature)) {
            realm.broker().publishMeta(session, topic, payload);
        }
    }
}
