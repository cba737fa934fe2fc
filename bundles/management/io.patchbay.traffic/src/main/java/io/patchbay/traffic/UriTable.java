package io.patchbay.traffic;

import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.ToDoubleFunction;

/**
 * The statistics of a realm's heaviest procedures or topics, in bounded memory. Thread-safe;
 * counting a known URI takes no lock.
 *
 * <p>The table grows to twice its capacity and is then trimmed to the busiest, the most failing and
 * the slowest URIs. As in the Space-Saving algorithm, a new URI inherits the weight of the heaviest
 * evicted one, so that it can displace old ones. A full table admits only a sample of ordinary
 * requests, which makes a flood of unique URIs cheap.
 */
final class UriTable {
    private static final int SAMPLING_RATIO = 16;
    private static final double NANOS_PER_SECOND = 1e9;

    /** Strings are cheaper to hash than URIs, and colliding ones are kept in a search tree. */
    private final Map<String, Entry> entries = new ConcurrentHashMap<>();

    /** Counts the requests for URIs that are not in the table. */
    private final Entry others = new Entry("", 0, 0);

    private final IntSupplier capacity;
    private final LongSupplier nanoTime;
    private final ReentrantLock lock = new ReentrantLock();
    private Counts evicted = Counts.ZERO;
    private long windowStartNanos;
    private long nextWindowStartNanos;
    private volatile long evictedWeight;

    /** The duration above which a call would be among the slowest. */
    private volatile double slowNanos;

    /**
     * Sums over requests.
     *
     * @param timed the number of calls that reached a callee
     * @param nanos the duration of those calls
     */
    record Counts(long requests, long errors, long bytes, long timed, long nanos) {
        static final Counts ZERO = new Counts(0, 0, 0, 0, 0);

        Counts plus(Counts other) {
            return new Counts(
                    requests + other.requests,
                    errors + other.errors,
                    bytes + other.bytes,
                    timed + other.timed,
                    nanos + other.nanos);
        }

        Counts minus(Counts other) {
            return new Counts(
                    requests - other.requests,
                    errors - other.errors,
                    bytes - other.bytes,
                    timed - other.timed,
                    nanos - other.nanos);
        }

        double meanNanos() {
            return timed <= 0 ? 0 : (double) nanos / timed;
        }
    }

    /**
     * The statistics of one URI.
     *
     * @param total the counts since the URI was admitted
     * @param recent the counts of the current and the previous window
     * @param seconds the time that {@code recent} covers
     * @param weight an upper estimate of the recent requests
     */
    record Usage(
            String uri,
            Counts total,
            Counts recent,
            double seconds,
            long weight,
            long maxNanos,
            @Nullable String lastError) {}

    /** The fields that are not concurrent are guarded by the table's lock. */
    private static final class Entry {
        final String uri;
        final long admittedNanos;
        final LongAdder requests = new LongAdder();
        final LongAdder errors = new LongAdder();
        final LongAdder rejections = new LongAdder();
        final LongAdder bytes = new LongAdder();
        final LongAdder nanos = new LongAdder();
        final AtomicLong maxNanos = new AtomicLong();
        volatile @Nullable String lastError;
        long inheritedWeight;
        long previousMaxNanos;
        Counts atWindowStart = Counts.ZERO;
        Counts atNextWindowStart = Counts.ZERO;

        Entry(String uri, long admittedNanos, long inheritedWeight) {
            this.uri = uri;
            this.admittedNanos = admittedNanos;
            this.inheritedWeight = inheritedWeight;
        }

        Counts counts() {
            long all = requests.sum();
            return new Counts(all, errors.sum(), bytes.sum(), all - rejections.sum(), nanos.sum());
        }

        void fail(Uri error) {
            errors.increment();
            lastError = Rows.abbreviate(error.toString());
        }
    }

    UriTable(IntSupplier capacity, LongSupplier nanoTime) {
        this.capacity = capacity;
        this.nanoTime = nanoTime;
        this.windowStartNanos = nanoTime.getAsLong();
        this.nextWindowStartNanos = windowStartNanos;
    }

    void countPublication(Uri topic, int bytes) {
        Entry entry = entryOf(topic, false);
        entry.requests.increment();
        entry.bytes.add(bytes);
    }

    void countCall(Uri procedure, int bytes, long nanos, @Nullable Uri error) {
        Entry entry = entryOf(procedure, error != null || (double) nanos > slowNanos);
        entry.requests.increment();
        entry.bytes.add(bytes);
        entry.nanos.add(nanos);
        if (nanos > entry.maxNanos.get()) {
            entry.maxNanos.accumulateAndGet(nanos, Math::max);
        }
        if (error != null) {
            entry.fail(error);
        }
    }

    void countRejection(Uri uri, Uri error) {
        Entry entry = entryOf(uri, true);
        entry.requests.increment();
        entry.rejections.increment();
        entry.fail(error);
    }

    private Entry entryOf(Uri uri, boolean isNotable) {
        String key = Rows.abbreviate(uri.toString());
        Entry known = entries.get(key);
        return known == null ? admit(key, isNotable) : known;
    }

    private Entry admit(String key, boolean isNotable) {
        int retained = capacity.getAsInt();
        boolean isWanted =
                isNotable
                        || entries.size() < retained
                        || ThreadLocalRandom.current().nextInt(SAMPLING_RATIO) == 0;
        if (!isWanted || (entries.size() >= 2 * retained && !tryTrim(retained))) {
            return others;
        }
        return entries.computeIfAbsent(
                key, uri -> new Entry(uri, nanoTime.getAsLong(), evictedWeight));
    }

    /** Does not wait for the lock, because this runs on event loops. */
    private boolean tryTrim(int retained) {
        if (!lock.tryLock()) {
            return false;
        }
        try {
            trim(retained);
            return true;
        } finally {
            lock.unlock();
        }
    }

    private void trim(int retained) {
        List<Usage> candidates = usages();
        takeLargest(candidates, retained / 4, usage -> (double) usage.recent.errors);
        slowNanos = takeLargest(candidates, retained / 4, usage -> usage.recent.meanNanos());
        int free = retained - (entries.size() - candidates.size());
        takeLargest(candidates, free, usage -> (double) usage.weight);
        for (Usage usage : candidates) {
            entries.remove(usage.uri);
            evicted = evicted.plus(usage.total);
            evictedWeight = Math.max(evictedWeight, usage.weight);
        }
    }

    /** Removes the candidates with the largest positive values, and returns the last such value. */
    private static double takeLargest(
            List<Usage> candidates, int count, ToDoubleFunction<Usage> value) {
        candidates.sort(Comparator.comparingDouble(value));
        double last = 0;
        for (int i = 0;
                i < count && !candidates.isEmpty() && value.applyAsDouble(candidates.getLast()) > 0;
                i++) {
            last = value.applyAsDouble(candidates.removeLast());
        }
        return last;
    }

    /** Returns a modifiable list of the statistics of all URIs in the table. */
    List<Usage> usages() {
        lock.lock();
        try {
            long now = nanoTime.getAsLong();
            var usages = new ArrayList<Usage>();
            entries.values().forEach(entry -> usages.add(usageOf(entry, now)));
            return usages;
        } finally {
            lock.unlock();
        }
    }

    private Usage usageOf(Entry entry, long now) {
        Counts total = entry.counts();
        Counts recent = total.minus(entry.atWindowStart);
        long elapsed = Math.min(now - windowStartNanos, now - entry.admittedNanos);
        return new Usage(
                entry.uri,
                total,
                recent,
                Math.max(1, elapsed / NANOS_PER_SECOND),
                entry.inheritedWeight + recent.requests,
                Math.max(entry.previousMaxNanos, entry.maxNanos.get()),
                entry.lastError);
    }

    /** Returns the sums over all requests, including those for URIs that are not in the table. */
    Counts totals() {
        lock.lock();
        try {
            return entries.values().stream()
                    .map(Entry::counts)
                    .reduce(evicted.plus(others.counts()), Counts::plus);
        } finally {
            lock.unlock();
        }
    }

    /** Starts a window, so that the one before the previous no longer counts as recent. */
    void startWindow() {
        lock.lock();
        try {
            if (entries.size() > 2 * capacity.getAsInt()) {
                trim(capacity.getAsInt()); // the capacity has shrunk
            }
            windowStartNanos = nextWindowStartNanos;
            nextWindowStartNanos = nanoTime.getAsLong();
            evictedWeight = 0;
            slowNanos = 0;
            for (Entry entry : entries.values()) {
                entry.atWindowStart = entry.atNextWindowStart;
                entry.atNextWindowStart = entry.counts();
                entry.previousMaxNanos = entry.maxNanos.getAndSet(0);
                entry.inheritedWeight = 0;
            }
        } finally {
            lock.unlock();
        }
    }
}
