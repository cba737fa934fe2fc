package io.patchbay.support.concurrent;

import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.stream.Stream;

/**
 * A bounded queue of work that realms share. The next element belongs to the realm that has been
 * {@linkplain #charge charged} the least time (start-time fair queuing), so a realm gains nothing
 * from slow work. The clients of a realm are served in round-robin order, and the elements of one
 * client keep their order. The master realm goes first, but not twice in a row while another realm
 * waits, so that it cannot starve the others.
 *
 * <p>When the queue is full, the heaviest client of the heaviest realm loses its newest element
 * (longest queue drop). Thread-safe.
 */
public final class FairQueue<E> {
    private final SequencedMap<Uri, RealmQueue<E>> realms = new LinkedHashMap<>();

    /** The virtual time at which each realm that has had more than its share is due again. */
    private final Map<Uri, Long> dueNanos = new HashMap<>();

    private final long capacity;

    /** The virtual time at which the realm that was served last was due. */
    private long virtualNanos;

    private long weight;
    private int size;
    private boolean isMasterTurn = true;
    private boolean isClosed;

    private record Entry<E>(E element, long weight) {}

    private static class Weighted {
        long weight;
    }

    private static final class RealmQueue<E> extends Weighted {
        final SequencedMap<Object, ClientQueue<E>> clients = new LinkedHashMap<>();
    }

    private static final class ClientQueue<E> extends Weighted {
        final Deque<Entry<E>> entries = new ArrayDeque<>();
    }

    /** Creates a queue for elements up to a total weight, in a unit of the caller's choice. */
    public FairQueue(long capacity) {
        this.capacity = capacity;
    }

    /**
     * Adds an element.
     *
     * @param client identifies the requester within the realm, by {@code equals}
     * @return the elements that were dropped for lack of room, which may include this one. A closed
     *     queue drops every new element
     */
    public synchronized List<E> add(Uri realm, Object client, long elementWeight, E element) {
        if (isClosed) {
            return List.of(element);
        }
        RealmQueue<E> realmQueue = realms.computeIfAbsent(realm, key -> new RealmQueue<>());
        ClientQueue<E> clientQueue =
                realmQueue.clients.computeIfAbsent(client, key -> new ClientQueue<>());
        clientQueue.entries.add(new Entry<>(element, elementWeight));
        realmQueue.weight += elementWeight;
        clientQueue.weight += elementWeight;
        weight += elementWeight;
        size++;
        var dropped = new ArrayList<E>(0);
        while (weight > capacity) {
            Uri victim = heaviest(realms, realm);
            dropped.add(remove(victim, heaviest(queueOf(victim).clients, client), true));
        }
        notifyAll();
        return dropped;
    }

    /** Prefers the given key in a tie, so that a new element does not displace an equal one. */
    private static <K> K heaviest(Map<K, ? extends Weighted> queues, K preferred) {
        Weighted own = queues.get(preferred);
        long max = own == null ? -1 : own.weight;
        K heaviest = preferred;
        for (Map.Entry<K, ? extends Weighted> entry : queues.entrySet()) {
            if (entry.getValue().weight > max) {
                max = entry.getValue().weight;
                heaviest = entry.getKey();
            }
        }
        return heaviest;
    }

    /** Removes the next element, or returns {@code null} if there is none. */
    public synchronized @Nullable E poll() {
        return size == 0 ? null : next();
    }

    /** Removes the next element, and blocks until there is one. */
    public synchronized E take() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        while (size == 0) {
            wait();
        }
        return next();
    }

    private E next() {
        Uri realm = nextRealm();
        isMasterTurn = !realm.equals(RealmDirectory.MASTER) || realms.size() == 1;
        RealmQueue<E> realmQueue = queueOf(realm);
        Map.Entry<Object, ClientQueue<E>> client = realmQueue.clients.firstEntry();
        realms.putLast(realm, realmQueue);
        realmQueue.clients.putLast(client.getKey(), client.getValue());
        return remove(realm, client.getKey(), false);
    }

    private Uri nextRealm() {
        if (isMasterTurn && realms.containsKey(RealmDirectory.MASTER)) {
            return RealmDirectory.MASTER;
        }
        Uri next = RealmDirectory.MASTER;
        long earliest = Long.MAX_VALUE;
        for (Uri realm : realms.keySet()) {
            long due = dueNanos.getOrDefault(realm, virtualNanos);
            if (!realm.equals(RealmDirectory.MASTER) && due < earliest) {
                if (due <= virtualNanos) {
                    return realm;
                }
                next = realm;
                earliest = due;
            }
        }
        if (earliest != Long.MAX_VALUE) {
            virtualNanos = earliest;
            dueNanos.values().removeIf(due -> due <= virtualNanos);
        }
        return next;
    }

    /**
     * Reports how long the work of an element has taken. The time counts even if the realm has
     * nothing queued, but only until the whole queue has been empty.
     */
    public synchronized void charge(Uri realm, long nanos) {
        if (size == 0) {
            dueNanos.clear();
        } else {
            dueNanos.put(realm, dueNanos.getOrDefault(realm, virtualNanos) + nanos);
        }
    }

    /** Runs the work of an element on this thread, and {@linkplain #charge charges} its time. */
    public void runCharged(Uri realm, Runnable work) {
        long start = System.nanoTime();
        try {
            work.run();
        } finally {
            charge(realm, System.nanoTime() - start);
        }
    }

    private E remove(Uri realm, Object client, boolean isNewest) {
        RealmQueue<E> realmQueue = queueOf(realm);
        ClientQueue<E> clientQueue = Objects.requireNonNull(realmQueue.clients.get(client));
        Entry<E> entry = isNewest ? clientQueue.entries.removeLast() : clientQueue.entries.remove();
        realmQueue.weight -= entry.weight;
        clientQueue.weight -= entry.weight;
        weight -= entry.weight;
        size--;
        if (clientQueue.entries.isEmpty()) {
            realmQueue.clients.remove(client);
        }
        if (realmQueue.clients.isEmpty()) {
            realms.remove(realm);
        }
        return entry.element;
    }

    private RealmQueue<E> queueOf(Uri realm) {
        return Objects.requireNonNull(realms.get(realm));
    }

    /** Drops all further elements, and returns the queued ones, whose requesters still wait. */
    public synchronized List<E> close() {
        isClosed = true;
        return Stream.generate(this::next).limit(size).toList();
    }

    public synchronized boolean isClosed() {
        return isClosed;
    }

    /** Returns the number of elements. */
    public synchronized int size() {
        return size;
    }
}
