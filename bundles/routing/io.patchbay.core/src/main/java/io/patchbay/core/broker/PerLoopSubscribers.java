package io.patchbay.core.broker;

import io.patchbay.core.runtime.FanOutQueue;
import io.patchbay.core.runtime.LoopState;
import io.patchbay.core.session.EncodedEvent;
import io.patchbay.core.session.RouterSession;
import io.patchbay.spi.traffic.TraceStep;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** The subscribers of one subscription that share an event loop. Confined to that event loop. */
final class PerLoopSubscribers implements Iterable<FanOutQueue.Receiver> {
    final LoopState loopState;
    private @Nullable Subscriber[] subscribers = new Subscriber[1];
    private int size;

    /** The refused events that have not been reported. Guarded by this. */
    private int refusedEvents;

    PerLoopSubscribers(LoopState loopState) {
        this.loopState = loopState;
    }

    boolean isEmpty() {
        return size == 0;
    }

    void add(Subscriber subscriber) {
        if (size == subscribers.length) {
            subscribers = Arrays.copyOf(subscribers, size * 2);
        }
        subscriber.index = size;
        subscribers[size++] = subscriber;
    }

    void remove(Subscriber subscriber) {
        Subscriber last = subscribers[--size];
        if (last != null) {
            subscribers[subscriber.index] = last;
            last.index = subscriber.index;
        }
        subscribers[size] = null;
        if (subscribers.length > 16 && size * 4 < subscribers.length) {
            subscribers = Arrays.copyOf(subscribers, subscribers.length / 2);
        }
    }

    void visit(Uri realm, LongConsumer visitor, Runnable onComplete) {
        // A copy, because a removal reorders the array between two batches.
        Stream<Subscriber> current =
                Arrays.stream(Arrays.copyOf(subscribers, size)).filter(Objects::nonNull);
        loopState
                .incrementalTasks()
                .forEach(
                        realm,
                        current.iterator(),
                        subscriber -> visitor.accept(subscriber.session.id()),
                        onComplete);
    }

    /** Iterates from the end, because a removal moves the last subscriber towards the start. */
    @Override
    public Iterator<FanOutQueue.Receiver> iterator() {
        return new Iterator<>() {
            private int remaining = size;

            @Override
            public boolean hasNext() {
                return Math.min(remaining, size) > 0;
            }

            @Override
            public FanOutQueue.Receiver next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                remaining = Math.min(remaining, size) - 1;
                return Objects.requireNonNull(subscribers[remaining]).state;
            }
        };
    }

    /** Reports an event that found no room in the event loop's queue as dropped. Thread-safe. */
    synchronized void onEventRefused(Uri realm) {
        if (refusedEvents++ == 0) {
            loopState.execute(realm, this::reportRefusedEvents);
        }
    }

    private void reportRefusedEvents() {
        int count;
        synchronized (this) {
            count = refusedEvents;
            refusedEvents = 0;
        }
        for (int i = 0; i < size; i++) {
            Objects.requireNonNull(subscribers[i]).session.queue().onEventsDropped(count);
        }
    }

    /** Delivers an event to all subscribers at once. */
    void deliver(EncodedEvent event, Publication publication) {
        boolean hasQueuedEvents = !loopState.fanOuts().isEmpty();
        for (int i = size - 1; i >= 0; i--) {
            Subscriber subscriber = subscribers[i];
            if (subscriber == null) {
                continue;
            }
            if (hasQueuedEvents) {
                subscriber.session.queue().catchUp();
            }
            deliver(event, publication, subscriber);
        }
    }

    /** Delivers an event to a subscriber that has caught up, if its shard key and filter match. */
    static void deliver(EncodedEvent event, Publication publication, Subscriber subscriber) {
        if (publication.precedes(subscriber)) {
            return;
        }
        RouterSession session = subscriber.session;
        if (event.matchesShard(subscriber.shardKey) && isEligible(subscriber, publication)) {
            EncodedEvent delivered =
                    subscriber.isRelay ? RelayedEvent.of(session, event, publication) : event;
            session.queue().deliverNext(delivered, publication.publisher(), publication.trace);
        } else if (publication.trace.isActive()) {
            String cause = explainExclusion(event, publication, subscriber);
            publication.trace.step(TraceStep.Kind.FILTERED, session, cause, Payload.EMPTY);
        }
    }

    private static String explainExclusion(
            EncodedEvent event, Publication publication, Subscriber subscriber) {
        if (!event.matchesShard(subscriber.shardKey)) {
            return "the option rkey selects another shard";
        }
        RouterSession session = subscriber.session;
        boolean ignoresEligibleLists =
                subscriber.isRelay && RelayedEvent.isAuthorized(session, publication.topic);
        SubscriberFilter filter =
                ignoresEligibleLists
                        ? publication.filter.withoutEligibleLists()
                        : publication.filter;
        return filter.explainExclusion(session.id(), session.identity());
    }

    private static boolean isEligible(Subscriber subscriber, Publication publication) {
        return subscriber.isRelay
                ? RelayedEvent.isEligible(subscriber.session, publication.topic, publication.filter)
                : subscriber.state.isEligibleFor(publication);
    }
}
