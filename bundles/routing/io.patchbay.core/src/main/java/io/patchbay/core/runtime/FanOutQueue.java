package io.patchbay.core.runtime;

import static io.patchbay.support.concurrent.IncrementalTaskQueue.BATCH_SIZE;

import io.patchbay.support.concurrent.Turn;
import io.patchbay.wamp.HeapSized;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * The events with many subscribers that one event loop delivers in batches. Confined to that event
 * loop unless noted otherwise.
 *
 * <p>A session {@linkplain #catchUp catches up} before it is sent any other message and before its
 * subscriptions change. It therefore gets the same messages in the same order as if each event had
 * reached all subscribers at once.
 *
 * <p>Each realm has its own order of events, so that it does not wait for those of another.
 */
public final class FanOutQueue {
    /** Publishers are paused above this fraction of the limit, so that it is rarely reached. */
    private static final int PAUSE_DIVISOR = 4;

    /**
     * The most events that fill the queue, however small they are. A session catches up on all of
     * them in one step, and so may the many subscribers of another event.
     */
    private static final int MAX_EVENTS = 128;

    /** A session's position in the queue. */
    public abstract static class Receiver {
        private long nextSequence;

        protected abstract Uri realm();
    }

    /** One event for the subscribers of one subscription. */
    public interface FanOut extends HeapSized {
        /**
         * Returns the subscribers, as the same object for each event of the subscription. An
         * iterator must return all that stay subscribed, and may return them more than once.
         */
        Iterable<Receiver> receivers();

        /** Sends the event if the receiver is a subscriber. Must not throw. */
        void deliverTo(Receiver receiver);
    }

    private static final class Entry {
        final FanOut fanOut;
        final int bytes;
        final @Nullable FlowControlled pausedPublisher;
        boolean isDelivered;

        Entry(FanOut fanOut, int bytes, @Nullable FlowControlled pausedPublisher) {
            this.fanOut = fanOut;
            this.bytes = bytes;
            this.pausedPublisher = pausedPublisher;
        }
    }

    private final LoopState loopState;

    /** The realms that have queued events. */
    private final Map<Uri, RealmEvents> realms = new HashMap<>();

    /** Includes the events that are on their way to this event loop. */
    private final AtomicLong submittedBytes = new AtomicLong();

    private int queuedEntries;

    /** The number of entries ever added, which no sequence number of a receiver exceeds. */
    private long addedEntries;

    FanOutQueue(LoopState loopState) {
        this.loopState = loopState;
    }

    /**
     * A small part of the backlog, because the events are also held in each serializer's format.
     * The limit applies to each realm. Their sum is bounded by the memory for sessions, because a
     * realm needs thousands of those to have a queue at all.
     */
    private long maxBytes() {
        return loopState.maxBacklogBytes() / 8;
    }

    /** Returns whether an event is small enough to be submitted. Thread-safe. */
    public boolean accepts(HeapSized event) {
        return event.heapSize() <= maxBytes();
    }

    /**
     * Queues an event and applies back-pressure to the publisher, on whose event loop this must be
     * called.
     *
     * @param handOff runs a task on this queue's event loop, or refuses it
     * @return whether the event was accepted
     */
    public boolean submit(FanOut fanOut, FlowControlled publisher, Predicate<Runnable> handOff) {
        int bytes = (int) Math.max(fanOut.heapSize(), maxBytes() / MAX_EVENTS);
        boolean pauses = submittedBytes.addAndGet(bytes) > maxBytes() / PAUSE_DIVISOR;
        if (pauses) {
            publisher.pause();
        }
        var entry = new Entry(fanOut, bytes, pauses ? publisher : null);
        boolean isAccepted = handOff.test(() -> add(entry));
        if (!isAccepted) {
            release(entry);
        }
        return isAccepted;
    }

    private void add(Entry entry) {
        Iterator<Receiver> receivers = entry.fanOut.receivers().iterator();
        if (!receivers.hasNext()) {
            release(entry);
            return;
        }
        Uri realm = receivers.next().realm();
        RealmEvents events =
                realms.computeIfAbsent(realm, key -> new RealmEvents(key, addedEntries));
        events.entries.add(entry);
        events.runLater();
        addedEntries++;
        queuedEntries++;
        events.bytes += entry.bytes;
        // Some publishers cannot be paused, and many can each add an event before they are. Their
        // further events wait as hand-offs, which are charged to the realm.
        if (events.bytes > maxBytes()) {
            loopState.orderedTasks().hold(realm);
        }
    }

    private void release(Entry entry) {
        submittedBytes.addAndGet(-entry.bytes);
        if (entry.pausedPublisher != null) {
            entry.pausedPublisher.resumeLater();
        }
    }

    public boolean isEmpty() {
        return queuedEntries == 0;
    }

    /** Sends a receiver its queued events. */
    public void catchUp(Receiver receiver) {
        RealmEvents events = realms.get(receiver.realm());
        if (events != null) {
            events.catchUp(receiver);
        }
    }

    /** The queued events of one realm. */
    private final class RealmEvents extends Turn {
        private final Uri realm;
        private final List<Entry> entries = new ArrayList<>();
        private long firstSequence;
        private long bytes;

        /** Visits the receivers of the first entry. */
        private @Nullable Iterator<Receiver> sweep;

        /** The number of entries when the sweep started, all of which it delivers. */
        private int sweptEntries;

        RealmEvents(Uri realm, long firstSequence) {
            super(loopState.incrementalTasks());
            this.realm = realm;
            this.firstSequence = firstSequence;
        }

        @Override
        protected Uri realm() {
            return realm;
        }

        @Override
        protected boolean hasWork() {
            return !entries.isEmpty();
        }

        /** Serves a whole batch, because reading the clock costs as much as a delivery. */
        @Override
        protected boolean runNext() {
            int work = 0;
            while (work < BATCH_SIZE && hasWork()) {
                work += Math.max(1, advance());
            }
            return false;
        }

        @Override
        protected void onIdle() {
            realms.remove(realm);
            loopState.orderedTasks().release(realm);
        }

        /**
         * Serves the next receiver of the first entry, or removes that entry. A receiver gets all
         * its events together, so that they take one write. Returns the number of events examined.
         */
        int advance() {
            Entry first = entries.getFirst();
            if (!first.isDelivered) {
                if (sweep == null) {
                    sweep = first.fanOut.receivers().iterator();
                    sweptEntries = entries.size();
                }
                if (sweep.hasNext()) {
                    return catchUp(sweep.next());
                }
                sweep = null;
                for (Entry entry : entries.subList(0, sweptEntries)) {
                    entry.isDelivered |= entry.fanOut.receivers() == first.fanOut.receivers();
                }
            }
            removeFirst();
            return 0;
        }

        private void removeFirst() {
            Entry first = entries.removeFirst();
            firstSequence++;
            queuedEntries--;
            bytes -= first.bytes;
            release(first);
        }

        /** Returns the number of events examined. */
        int catchUp(Receiver receiver) {
            int count = 0;
            for (int index = indexOf(receiver); index < entries.size(); index = indexOf(receiver)) {
                receiver.nextSequence = firstSequence + index + 1;
                entries.get(index).fanOut.deliverTo(receiver);
                count++;
            }
            return count;
        }

        private int indexOf(Receiver receiver) {
            return (int) Math.max(0, receiver.nextSequence - firstSequence);
        }
    }
}
