package io.patchbay.core.broker;

import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.SharedEncodings;
import io.patchbay.spi.realm.RetentionLimits;
import io.patchbay.support.concurrent.IncrementalTaskQueue;
import io.patchbay.support.memory.StorageAccount;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/**
 * The retained events of a realm: per topic, the latest unfiltered event and any newer filtered
 * events. Thread-safe; reads are lock-free.
 *
 * <p>An event that is cleared, expires or exceeds a limit leaves a tombstone, so that a node that
 * has missed it cannot bring an older event back. The limits of the realm apply to tombstones and
 * events separately. The oldest tombstones are dropped at a limit, or if an event needs their
 * memory.
 *
 * <p>Specification: Advanced Profile, "Event Retention".
 */
final class RetainedEvents {
    private static final int MAX_FILTERED_PER_TOPIC = 16;

    private final ConcurrentHashMap<Uri, List<RetainedEvent>> topics = new ConcurrentHashMap<>();

    /** The keys of {@link #topics}. Changed only while the map computes the entry of the topic. */
    private final ConcurrentSkipListSet<Uri> sortedTopics = new ConcurrentSkipListSet<>();

    private final ConcurrentSkipListSet<RetainedEvent> expiring =
            new ConcurrentSkipListSet<>(RetainedEvents::compareDeadlines);
    private final ConcurrentSkipListSet<RetainedEvent> tombstones =
            new ConcurrentSkipListSet<>(RetainedEvents::compareAges);
    private final AtomicInteger tombstoneCount = new AtomicInteger();
    private final AtomicLong tombstoneBytes = new AtomicLong();
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong digest = new AtomicLong();
    private final ReadWriteLock epochLock = new ReentrantReadWriteLock();
    private volatile long epoch;
    private final SharedEncodings encodings = new SharedEncodings();
    private final StorageAccount memory;

    RetainedEvents(StorageAccount memory) {
        this.memory = memory;
    }

    /** Returns the encodings that new subscribers are still reading. */
    SharedEncodings encodings() {
        return encodings;
    }

    void releaseMemory() {
        memory.close();
    }

    private static int compareDeadlines(RetainedEvent first, RetainedEvent other) {
        int order = Long.signum(first.deadline() - other.deadline());
        return order == 0 ? Long.compare(first.publication(), other.publication()) : order;
    }

    private static int compareAges(RetainedEvent first, RetainedEvent other) {
        int order = Long.compare(first.publishedMicros(), other.publishedMicros());
        return order == 0 ? Long.compare(first.publication(), other.publication()) : order;
    }

    /** Returns the number of replays that have begun, which orders them with the publications. */
    long epoch() {
        return epoch;
    }

    /**
     * Returns a new epoch, after an action that sees all events of the earlier ones and no other.
     */
    @SuppressWarnings("NonAtomicVolatileUpdate") // guarded by the lock
    long beginEpoch(Runnable action) {
        epochLock.writeLock().lock();
        try {
            action.run();
            return ++epoch;
        } finally {
            epochLock.writeLock().unlock();
        }
    }

    /** Keeps the current epoch from ending while an action retains an event of it. */
    void runInEpoch(LongConsumer action) {
        epochLock.readLock().lock();
        try {
            action.accept(epoch);
        } finally {
            epochLock.readLock().unlock();
        }
    }

    int count() {
        return count.get();
    }

    long bytes() {
        return bytes.get();
    }

    /**
     * Retains an event or tombstone and removes those it supersedes. They are removed even if the
     * new event exceeds the limits, so that stale data is never served.
     *
     * @return {@code false} if an event was rejected because of the limits
     */
    boolean retain(RetainedEvent event, RetentionLimits limits) {
        if (event.bytes() <= limits.eventBytes()) {
            dropTombstonesWhile(() -> !memory.hasRoomFor(event.heapSize()));
        }
        var isRetained = new boolean[1];
        topics.compute(
                event.topic(),
                (topic, current) -> {
                    List<RetainedEvent> before = current == null ? List.of() : current;
                    if (isSuperseded(event, before)) {
                        isRetained[0] = true;
                        return before;
                    }
                    List<RetainedEvent> after = remaining(before, event);
                    isRetained[0] = !event.isTombstone() && reserve(event, limits);
                    if (isRetained[0]) {
                        after.add(event);
                    } else {
                        addTombstone(after, event, limits);
                    }
                    after.sort((first, other) -> first.isLaterThan(other) ? -1 : 1);
                    if (current == null) {
                        sortedTopics.add(topic);
                    }
                    return after.isEmpty() ? unindex(topic) : List.copyOf(after);
                });
        dropTombstonesWhile(
                () ->
                        tombstoneCount.get() > limits.events()
                                || tombstoneBytes.get() > limits.bytes());
        return isRetained[0] || event.isTombstone();
    }

    private void addTombstone(
            List<RetainedEvent> entries, RetainedEvent event, RetentionLimits limits) {
        RetainedEvent tombstone = event.toTombstone();
        // An event with the topic and filter of an oversized tombstone is too large on every node.
        boolean fits = tombstone.bytes() <= Math.min(limits.eventBytes(), limits.bytes());
        if (fits
                && memory.hasRoomFor(tombstone.heapSize())
                && memory.tryReserve(tombstone.heapSize())) {
            entries.add(tombstone);
            tombstones.add(tombstone);
            tombstoneCount.incrementAndGet();
            tombstoneBytes.addAndGet(tombstone.bytes());
            digest.addAndGet(digestOf(tombstone));
        }
    }

    private void dropTombstonesWhile(BooleanSupplier condition) {
        RetainedEvent oldest;
        while (condition.getAsBoolean() && (oldest = tombstones.pollFirst()) != null) {
            drop(oldest);
        }
    }

    /** Returns an order-independent hash of all events and tombstones, or 0 if there are none. */
    long digest() {
        return digest.get();
    }

    /** Publication IDs are random, so they need no hashing. */
    private static long digestOf(RetainedEvent event) {
        return event.isTombstone() ? 3 * event.publication() : event.publication();
    }

    /** Returns whether this node has the version, or a later one that is sure to replace it. */
    boolean covers(RetainedVersion version) {
        for (RetainedEvent held : all(version.topic())) {
            boolean replaces = !held.isFiltered() || held.publication() == version.publication();
            if (replaces && !version.isLaterThan(held.version())) {
                return true;
            }
        }
        return false;
    }

    /** Returns the time of the topic's newest event or tombstone, or 0 if there is none. */
    long newestMicros(Uri topic) {
        List<RetainedEvent> entries = all(topic);
        return entries.isEmpty() ? 0 : entries.getFirst().publishedMicros();
    }

    /** Returns whether newer events replace the event or leave no room for it. */
    private static boolean isSuperseded(RetainedEvent event, List<RetainedEvent> existing) {
        int newerFiltered = 0;
        for (RetainedEvent other : existing) {
            if (!event.isLaterThan(other)
                    && (supersedes(other, event)
                            || (competes(event, other)
                                    && ++newerFiltered == MAX_FILTERED_PER_TOPIC))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the topic's events and tombstones, newest first. */
    List<RetainedEvent> all(Uri topic) {
        return topics.getOrDefault(topic, List.of());
    }

    /** Releases superseded and surplus events and returns the rest, newest first. */
    private List<RetainedEvent> remaining(List<RetainedEvent> before, RetainedEvent event) {
        var remaining = new ArrayList<RetainedEvent>();
        int filtered = 1;
        for (RetainedEvent old : before) {
            boolean isReplaced = event.isLaterThan(old) && supersedes(event, old);
            if (isReplaced || (competes(event, old) && ++filtered > MAX_FILTERED_PER_TOPIC)) {
                release(old);
            } else {
                remaining.add(old);
            }
        }
        return remaining;
    }

    /** Returns whether both count towards the same limit of filtered entries per topic. */
    private static boolean competes(RetainedEvent event, RetainedEvent other) {
        return event.isFiltered()
                && other.isFiltered()
                && event.isTombstone() == other.isTombstone();
    }

    private static boolean supersedes(RetainedEvent event, RetainedEvent old) {
        return !event.isFiltered() || event.filter().lists().equals(old.filter().lists());
    }

    private boolean reserve(RetainedEvent event, RetentionLimits limits) {
        if (event.bytes() > limits.eventBytes() || !memory.tryReserve(event.heapSize())) {
            return false;
        }
        digest.addAndGet(digestOf(event));
        int events = count.incrementAndGet();
        boolean fits =
                bytes.addAndGet(event.bytes()) <= limits.bytes() && events <= limits.events();
        if (!fits) {
            release(event);
        } else if (event.mode() == RetainMode.EXPIRING) {
            expiring.add(event);
        }
        return fits;
    }

    private void release(RetainedEvent event) {
        memory.release(event.heapSize());
        digest.addAndGet(-digestOf(event));
        if (event.isTombstone()) {
            tombstones.remove(event);
            tombstoneCount.decrementAndGet();
            tombstoneBytes.addAndGet(-event.bytes());
            return;
        }
        count.decrementAndGet();
        bytes.addAndGet(-event.bytes());
        if (event.mode() == RetainMode.EXPIRING) {
            expiring.remove(event);
        }
    }

    /** Removes all retained events of a topic. */
    void remove(Uri topic) {
        topics.computeIfPresent(
                topic,
                (key, events) -> {
                    events.forEach(this::release);
                    return unindex(topic);
                });
    }

    /** Removes a topic from the index, and returns the value that removes it from the map. */
    private @Nullable List<RetainedEvent> unindex(Uri topic) {
        sortedTopics.remove(topic);
        return null;
    }

    /**
     * Replaces one batch of expired events with tombstones, because all events of a realm can
     * expire together. Readers skip them even before that.
     */
    void dropExpired(long now, RetentionLimits limits) {
        int dropped = 0;
        for (RetainedEvent event : expiring) {
            if (!event.isExpired(now) || dropped++ == IncrementalTaskQueue.BATCH_SIZE) {
                return;
            }
            replaceWithTombstone(event, limits);
        }
    }

    /** Replaces the events of a topic with tombstones, and returns whether it had either. */
    boolean clear(Uri topic, RetentionLimits limits) {
        List<RetainedEvent> entries = all(topic);
        entries.stream()
                .filter(event -> !event.isTombstone())
                .forEach(event -> replaceWithTombstone(event, limits));
        return !entries.isEmpty();
    }

    private void replaceWithTombstone(RetainedEvent event, RetentionLimits limits) {
        drop(event);
        retain(event.toTombstone(), limits);
    }

    private void drop(RetainedEvent event) {
        topics.computeIfPresent(
                event.topic(),
                (topic, before) -> {
                    if (before.stream().noneMatch(other -> other == event)) {
                        return before;
                    }
                    release(event);
                    List<RetainedEvent> after =
                            before.stream().filter(other -> other != event).toList();
                    return after.isEmpty() ? unindex(topic) : after;
                });
    }

    /**
     * Returns the topic's latest unexpired event for which the session is eligible, or {@code
     * null}.
     */
    @Nullable RetainedEvent latest(Uri topic, RouterSession session, long now) {
        for (RetainedEvent event : all(topic)) {
            if (!event.isExpired(now) && event.filter().includes(session)) {
                return event;
            }
        }
        return null;
    }

    /** Returns a weakly consistent iterator over the topics with retained events. */
    Iterator<Uri> topics() {
        return topics.keySet().iterator();
    }

    /** Like {@link #topics}, but only for those that start with a text, in ascending order. */
    Iterator<Uri> topicsStartingWith(String text) {
        Uri prefix = Uri.of(text);
        // The next text of the same length, or of a shorter one, ends the range.
        int last = text.length() - 1;
        while (last >= 0 && text.charAt(last) == Character.MAX_VALUE) {
            last--;
        }
        if (last < 0) {
            return sortedTopics.tailSet(prefix).iterator();
        }
        Uri end = Uri.of(text.substring(0, last) + (char) (text.charAt(last) + 1));
        return sortedTopics.subSet(prefix, end).iterator();
    }
}
