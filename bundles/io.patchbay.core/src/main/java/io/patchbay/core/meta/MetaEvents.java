package io.patchbay.core.meta;

import io.patchbay.api.realm.Feature;
import io.patchbay.core.broker.Subscription;
import io.patchbay.core.dealer.Registration;
import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.SessionDetails;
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
public final class MetaEvents {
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

    private static final Uri ON_DEFINE = Uri.of("wamp.reflect.on_define");
    private static final Uri ON_UNDEFINE = Uri.of("wamp.reflect.on_undefine");

    private MetaEvents() {}

    /** Publishes {@code wamp.session.on_join}, except for trusted sessions. */
    public static void joined(RouterSession session) {
        if (session.isTrusted()) {
            return;
        }
        publish(
                session,
                Feature.SESSION_META_API,
                ON_JOIN,
                () -> Payload.of(SessionDetails.of(session)));
    }

    /** Publishes {@code wamp.session.on_leave}, except for trusted sessions. */
    public static void left(RouterSession session) {
        if (session.isTrusted()) {
            return;
        }
        publish(
                session,
                Feature.SESSION_META_API,
                ON_LEAVE,
                () ->
                        Payload.of(
                                session.id(),
                                session.identity().authid(),
                                session.identity().authrole()));
    }

    /**
     * @param isNew whether the registration was just created
     */
    public static void registered(RouterSession session, Registration registration, boolean isNew) {
        if (isNew) {
            publish(
                    session,
                    Feature.REGISTRATION_META_API,
                    ON_CREATE_REGISTRATION,
                    () -> Payload.of(session.id(), RegistrationProcedures.details(registration)));
        }
        publish(
                session,
                Feature.REGISTRATION_META_API,
                ON_REGISTER,
                ids(session, registration.id()));
    }

    /**
     * Publishes {@code on_unregister}, followed by {@code on_delete} if no callee remains.
     *
     * @param initiator the session on whose event loop this runs: the callee or the session that
     *     replaced it
     */
    public static void unregistered(
            RouterSession initiator, RouterSession session, Registration registration) {
        Supplier<Payload> ids = ids(session, registration.id());
        publish(initiator, Feature.REGISTRATION_META_API, ON_UNREGISTER, ids);
        if (registration.isEmpty()) {
            publish(initiator, Feature.REGISTRATION_META_API, ON_DELETE_REGISTRATION, ids);
        }
    }

    /**
     * @param isNew whether the subscription was just created
     */
    public static void subscribed(RouterSession session, Subscription subscription, boolean isNew) {
        if (isNew) {
            publish(
                    session,
                    Feature.SUBSCRIPTION_META_API,
                    ON_CREATE_SUBSCRIPTION,
                    () -> Payload.of(session.id(), SubscriptionProcedures.details(subscription)));
        }
        publish(
                session,
                Feature.SUBSCRIPTION_META_API,
                ON_SUBSCRIBE,
                ids(session, subscription.id()));
    }

    /**
     * @param isLast whether the last subscriber has left
     */
    public static void unsubscribed(
            RouterSession session, Subscription subscription, boolean isLast) {
        Supplier<Payload> ids = ids(session, subscription.id());
        publish(session, Feature.SUBSCRIPTION_META_API, ON_UNSUBSCRIBE, ids);
        if (isLast) {
            publish(session, Feature.SUBSCRIPTION_META_API, ON_DELETE_SUBSCRIPTION, ids);
        }
    }

    /**
     * Publishes {@code on_define}, or {@code on_undefine} when a URI's last definition is removed.
     */
    static void definitionChanged(RouterSession session, ReflectionEntry entry, boolean isDefined) {
        publish(
                session,
                Feature.REFLECTION,
                isDefined ? ON_DEFINE : ON_UNDEFINE,
                () -> Payload.of(entry.uri(), entry.kind().wireName()));
    }

    private static Supplier<Payload> ids(RouterSession session, long entry) {
        return () -> Payload.of(session.id(), entry);
    }

    private static void publish(
            RouterSession session, Feature feature, Uri topic, Supplier<Payload> payload) {
        if (session.joinedRealm().isEnabled(feature)) {
            session.joinedRealm().broker().publishMeta(session, topic, payload);
        }
    }
}
