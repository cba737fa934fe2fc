package io.patchbay.core.broker;

import io.patchbay.core.remote.RouteRegistry;
import io.patchbay.core.session.EncodedEvent;
import io.patchbay.core.session.RequestTrace;
import io.patchbay.core.session.RouterSession;
import io.patchbay.spi.realm.AccountPermissions;
import io.patchbay.spi.realm.UriPatterns;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;

/**
 * Delivers the retained events of the epochs before a subscription, which receives the later ones
 * live. For a pattern, it works in batches and pauses while the client is congested. Confined to
 * the session's event loop.
 */
final class RetainedEventReplay {
    private static final int BATCH_SIZE = 1000;

    private final RetainedEvents events;
    private final Subscriber subscriber;
    private final RouterSession session;
    final long epoch;

    /** For an exact subscription, its events before a later one could replace them. */
    private List<RetainedEvent> snapshot = List.of();

    private Iterator<Uri> topics = Collections.emptyIterator();

    /**
     * Kept instead of the permissions, with which a paused replay would retain a replaced policy.
     */
    private final long nameOwnedSince;

    RetainedEventReplay(RetainedEvents events, Subscriber subscriber) {
        this.events = events;
        this.subscriber = subscriber;
        this.session = subscriber.session;

        this.nameOwnedSince = session.permissions().nameOwnedSince();
        this.epoch = events.beginEpoch(this::takeSnapshot);
    }

    private void takeSnapshot() {
        if (subscriber.subscription.match() == MatchPolicy.EXACT) {
            snapshot = select(subscriber.subscription.uri());
        }
    }

    /** Starts the replay unless one is already running for the subscriber. */
    void start() {
        Subscription subscription = subscriber.subscription;
        if (subscription.match() == MatchPolicy.EXACT) {
            snapshot.forEach(this::deliver);
        } else if (!subscriber.isReplaying) {
            subscriber.isReplaying = true;
            topics =
                    events.topicsStartingWith(
                            UriPatterns.literalPrefix(subscription.uri(), subscription.match()));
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
            select(topic).forEach(this::deliver);
        }
    }

    /** Returns the latest event for which the session is eligible. A relay needs all audiences. */
    private List<RetainedEvent> select(Uri topic) {
        long now = session.loop().nanoTime();
        if (subscriber.isRelay) {
            return events.all(topic).reversed().stream()
                    .filter(
                            event ->
                                    !event.isExpired(now)
                                            && RelayedEvent.isEligible(
                                                    session, topic, event.filter()))
                    .toList();
        }
        RetainedEvent latest = events.latest(topic, session, now);
        return latest == null || isForPredecessor(latest) ? List.of() : List.of(latest);
    }

    private void deliver(RetainedEvent event) {
        if (event.epoch() < epoch) {
            session.queue()
                    .deliver(
                            subscriber.isRelay
                                    ? RelayedEvent.ofRetained(subscriber, event)
                                    : EncodedEvent.ofReplay(
                                            event.toEvent(subscriber.subscription),
                                            events.encodings()),
                            session,
                            RequestTrace.NONE);
        }
    }

    private boolean isForPredecessor(RetainedEvent event) {
        if (event.publishedMicros() / 1000 >= nameOwnedSince) {
            return false;
        }
        // The permissions of a suspended realm or a deleted user no longer know the account.
        AccountPermissions current = session.permissions();
        return current.nameOwnedSince() != nameOwnedSince || event.isForPredecessorOf(current);
    }
}
