package io.patchbay.core.broker;

import io.patchbay.core.remote.RouteRegistry;
import io.patchbay.core.session.EncodedEvent;
import io.patchbay.core.session.RequestTrace;
import io.patchbay.core.session.RouterSession;
import io.patchbay.spi.realm.AccountPermissions;
import io.patchbay.spi.realm.UriPatterns;
import io.patchbay.wamp.Uri;

import java.util.Iterator;

/**
 * Delivers retained events to a new pattern subscriber in batches, pausing while the client is
 * congested. Confined to the session's event loop.
 */
final class RetainedEventReplay {
    private static final int BATCH_SIZE = 1000;

    private final RetainedEvents events;
    private final Subscriber subscriber;
    private final RouterSession session;
    private final Iterator<Uri> topics;

    /**
     * Kept instead of the permissions, with which a paused replay would retain a replaced policy.
     */
    private final long nameOwnedSince;

    RetainedEventReplay(RetainedEvents events, Subscriber subscriber) {
        this.events = events;
        this.subscriber = subscriber;
        this.session = subscriber.session;
        Subscription subscription = subscriber.subscription;
        this.topics =
                events.topicsStartingWith(
                        UriPatterns.literalPrefix(subscription.uri(), subscription.match()));
        this.nameOwnedSince = session.permissions().nameOwnedSince();
    }

    /** Starts the replay unless one is already running for the subscriber. */
    void start() {
        if (!subscriber.isReplaying) {
            subscriber.isReplaying = true;
            session.memory().charge(sizeBytes());
            schedule();
        }
    }

    private void schedule() {
        session.loopState().incrementalTasks().add(session.realm(), this::step);
    }

    /** A waiting replay keeps its subscription reachable after an UNSUBSCRIBE. */
    private long sizeBytes() {
        return RouteRegistry.sizeOf(subscriber.subscription.uri());
    }

    /** Processes one batch and returns whether to reschedule the task. */
    private boolean step() {
        Runnable reschedule = this::schedule;
        for (int i = 0; i < BATCH_SIZE; i++) {
            if (!topics.hasNext() || !session.isOpen() || subscriber.isRemoved) {
                subscriber.isReplaying = false;
                session.memory().release(sizeBytes());
                return false;
            }
            if (session.queue().deferIfCongested(reschedule)) {
                return false;
            }
            deliverIfMatching(topics.next());
            if (session.loopState().incrementalTasks().isTurnOver()) {
                break;
            }
        }
        return true;
    }

    private void deliverIfMatching(Uri topic) {
        Subscription subscription = subscriber.subscription;
        if (subscription.match().matches(subscription.uri(), topic)) {
            deliverLatest(events, topic, subscriber, nameOwnedSince);
        }
    }

    /** Delivers the topic's latest retained event for which the session is eligible, if any. */
    static void deliverLatest(
            RetainedEvents events, Uri topic, Subscriber subscriber, long nameOwnedSince) {
        if (subscriber.isRelay) {
            deliverToRelay(events, topic, subscriber);
            return;
        }
        RouterSession session = subscriber.session;
        RetainedEvent latest = events.latest(topic, session, session.loop().nanoTime());
        if (latest != null && !isForPredecessor(latest, session, nameOwnedSince)) {
            var event =
                    EncodedEvent.ofReplay(
                            latest.toEvent(subscriber.subscription), events.encodings());
            session.queue().deliver(event, session, RequestTrace.NONE);
        }
    }

    private static boolean isForPredecessor(
            RetainedEvent event, RouterSession session, long nameOwnedSince) {
        if (event.publishedMicros() / 1000 >= nameOwnedSince) {
            return false;
        }
        // The permissions of a suspended realm or a deleted user no longer know the account.
        AccountPermissions current = session.permissions();
        return current.nameOwnedSince() != nameOwnedSince || event.isForPredecessorOf(current);
    }

    /** A relay needs the events for all audiences. */
    private static void deliverToRelay(RetainedEvents events, Uri topic, Subscriber subscriber) {
        RouterSession relay = subscriber.session;
        for (RetainedEvent event : events.all(topic).reversed()) {
            if (!event.isExpired(relay.loop().nanoTime())
                    && RelayedEvent.isEligible(relay, topic, event.filter())) {
                relay.queue()
                        .deliver(
                                RelayedEvent.ofRetained(subscriber, event),
                                relay,
                                RequestTrace.NONE);
            }
        }
    }
}
