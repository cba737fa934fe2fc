package io.patchbay.bridge.delivery;

import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.SendResult.Effect;
import io.patchbay.api.bridge.SendResult.Failure;
import io.patchbay.api.bridge.SendResult.Kind;
import io.patchbay.bridge.delivery.KeyQueue.State;
import io.patchbay.bridge.support.DeliveryPolicy;
import io.patchbay.bridge.support.MappingStats;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The records that a mapping has read and not finished. It hands them out in order per key and at
 * the destination's pace, and applies the rules of {@code docs/reference/bridge-failures.md}. What
 * happens to a record depends only on the results of its own key.
 *
 * <p>The owner {@linkplain #add adds} records, sends what {@link #next} returns, and ends each
 * attempt with {@link #succeed}, {@link #fail}, {@link #putBack}, {@link #reject} or {@link
 * #remove}. A key is <em>stuck</em> from a failure that is retried until its next success, or until
 * it has no record left. Confined to one thread, except for {@link #stall}.
 *
 * @param <T> the owner's representation of a record
 */
public final class DeliveryWindow<T> {
    static final int MAX_RECORDS = 10_000;

    /** How far a mapping may get past its oldest unfinished record. A crash repeats that much. */
    static final int MAX_SPAN = 100_000;

    private static final long REVIEW_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MIN_REQUESTED_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long MAX_REQUESTED_DELAY_NANOS = TimeUnit.HOURS.toNanos(1);

    /** Further interruptions of a record get a backoff and are reported, as they may not end. */
    private static final int MAX_INTERRUPTIONS = 10;

    /** Even a source that cannot wait gets this long, so that a single retry costs no record. */
    private static final long EVICTION_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A key that is stuck for less is not reported. */
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** One direction of a mapping. Its methods must not call the window. */
    public interface Owner<T> {
        void onDelivered(T record);

        void onDeadLetter(T record, String cause);

        /** Called for a failed record of an at-most-once mapping. */
        void onDropped(T record);

        /** Names where a record goes, such as {@code topic orders}. */
        String destinationOf(T record);

        /** Returns whether memory allows no further record. */
        boolean isBufferFull();

        /** Returns whether a dead letter could be stored. If not, no attempt starts. */
        boolean hasRoomForDeadLetters();

        /**
         * Returns whether an attempt that is due may start. After a refusal, the owner must call
         * {@link DeliveryWindow#next} again once it may.
         */
        default boolean tryReserveSlot() {
            return true;
        }

        /** See {@link io.patchbay.api.bridge.Source#maxWaitingRecords}. */
        default int maxWaitingRecords() {
            return 0;
        }
    }

    private final Owner<T> owner;
    private final DeliveryPolicy policy;
    private final MappingStats stats;
    private final FailureTimes failureTimes;
    private final LongSupplier clock;
    private final int maxInFlightPerKey;
    private final long timeoutNanos;
    private final Pacer pacer;
    private final SplittableRandom jitter;

    private final SequencedSet<Delivery<T>> unfinished = new LinkedHashSet<>();
    private final Map<OrderingKey, KeyQueue<T>> queues = new HashMap<>();
    private final Deque<KeyQueue<T>> ready = new ArrayDeque<>();
    private final NavigableSet<KeyQueue<T>> backingOff =
            new TreeSet<>(
                    (a, b) ->
                            a.retryAtNanos == b.retryAtNanos
                                    ? Long.compare(a.id, b.id)
                                    : Long.signum(a.retryAtNanos - b.retryAtNanos));

    /** The stuck keys, oldest first. */
    private final SequencedSet<KeyQueue<T>> stuck = new LinkedHashSet<>();

    private int stuckRecords;

    /** Since when at least one key has been stuck. */
    private long stuckSinceNanos;

    /** When the first key got stuck after the last success, if any did. */
    private @Nullable Long failingSinceNanos;

    /** The last time at which a local failure kept all keys from being attempted. */
    private long outageNanos;

    private long newestSequence;
    private long nextReviewNanos;
    private boolean hasSucceeded;
    private boolean wasRetry;
    private boolean isRefusedByOwner;
    private boolean isStopping;

    /** Why an at-most-once record was dropped since the last success, if one was. */
    private @Nullable Stall dropped;

    private volatile @Nullable Stall stall;

    /**
     * Creates an empty window.
     *
     * @param isPipelined whether several records of one key may be in flight
     */
    public DeliveryWindow(Owner<T> owner, DeliveryContext context, boolean isPipelined) {
        long now = context.clock().getAsLong();
        this.owner = owner;
        this.policy = context.policy();
        this.stats = context.stats();
        this.failureTimes = context.failureTimes();
        this.clock = context.clock();
        this.maxInFlightPerKey = isPipelined ? MAX_RECORDS : 1;
        this.timeoutNanos = TimeUnit.NANOSECONDS.convert(policy.retryTimeout());
        this.pacer = new Pacer(policy, now);
        this.jitter = new SplittableRandom(now);
        this.nextReviewNanos = now;
        this.outageNanos = now;
    }

    /** Returns the oldest unfinished record, if any. */
    public @Nullable T oldest() {
        return unfinished.isEmpty() ? null : unfinished.getFirst().record;
    }

    /** Returns whether the owner must stop adding records. */
    public boolean isFull() {
        return unfinished.size() >= MAX_RECORDS
                || (!unfinished.isEmpty()
                        && newestSequence - unfinished.getFirst().sequence >= MAX_SPAN)
                || owner.isBufferFull();
    }

    /** Adds a record. Sequence numbers must not decrease. */
    public void add(OrderingKey key, long sequence, T record) {
        KeyQueue<T> queue = queues.get(key);
        if (queue == null) {
            queue = new KeyQueue<>(key, sequence, maxInFlightPerKey, failureTimes.take(key));
            queues.put(key, queue);
        }
        var delivery = new Delivery<>(record, sequence, queue);
        newestSequence = sequence;
        unfinished.add(delivery);
        queue.add(delivery);
        stuckRecords += queue.failure == null ? 0 : 1;
        enqueueIfReady(queue);
    }

    /** Starts the next attempt, or returns {@code null} if none is due. Call it periodically. */
    public @Nullable Delivery<T> next() {
        long now = clock.getAsLong();
        if (now - nextReviewNanos >= 0 && !isStopping) {
            review(now);
        }
        isRefusedByOwner = !owner.hasRoomForDeadLetters();
        if (isRefusedByOwner) {
            onOutage();
            return null;
        }
        if (!pacer.hasSlot() || pacer.delayNanos(now) > 0) {
            return null;
        }
        while (!ready.isEmpty() && !ready.element().canSend()) {
            ready.remove().isEnqueued = false;
        }
        boolean isRetryDue = retryDelayNanos(now) <= 0;
        if (!isRetryDue && ready.isEmpty()) {
            return null;
        }
        if (!owner.tryReserveSlot()) {
            isRefusedByOwner = true;
            return null;
        }
        // Retries and first attempts take turns, so that neither starves the other.
        wasRetry = isRetryDue && (!wasRetry || ready.isEmpty());
        KeyQueue<T> queue = wasRetry ? backingOff.removeFirst() : ready.remove();
        if (wasRetry) {
            queue.resume();
        } else {
            queue.isEnqueued = false;
        }
        return start(queue, now);
    }

    private Delivery<T> start(KeyQueue<T> queue, long now) {
        Delivery<T> delivery = Objects.requireNonNull(queue.unsent);
        queue.unsent = delivery.next;
        queue.inFlight++;
        countFailedTime(queue, now);
        delivery.isRetry = queue.failure != null || queue.failedNanos > 0;
        pacer.onSend(delivery, now);
        enqueueIfReady(queue);
        return delivery;
    }

    private long retryDelayNanos(long now) {
        return backingOff.isEmpty() || isStopping || !pacer.hasRetrySlot()
                ? IDLE_NANOS
                : backingOff.first().retryAtNanos - now;
    }

    /** Returns how long the owner may wait for a record or result before it calls {@link #next}. */
    public long idleNanos() {
        long now = clock.getAsLong();
        long limit = stuck.isEmpty() ? IDLE_NANOS : REVIEW_NANOS;
        long due = Math.max(pacer.delayNanos(now), ready.isEmpty() ? retryDelayNanos(now) : 0);
        return pacer.hasSlot() && !isRefusedByOwner ? Math.min(limit, due) : limit;
    }

    /** Ends an attempt that the destination has accepted. */
    public void succeed(Delivery<T> delivery) {
        long now = clock.getAsLong();
        KeyQueue<T> queue = delivery.queue;
        endAttempt(delivery, now);
        pacer.onSuccess(delivery, now);
        hasSucceeded = true;
        failingSinceNanos = null;
        dropped = null;
        queue.failedNanos = 0;
        if (queue.state == State.SENDING) {
            unstick(queue);
        }
        if (!delivery.isFinished) {
            finish(delivery);
            owner.onDelivered(delivery.record);
        }
        advance(queue, now);
    }

    /** Ends an attempt that has failed. */
    public void fail(Delivery<T> delivery, Failure failure) {
        if (delivery.isFinished) {
            putBack(delivery);
        } else if (failure.kind() != Kind.INTERRUPTED) {
            countFailure(delivery, failure);
        } else if (++delivery.interruptions > MAX_INTERRUPTIONS) {
            countFailure(delivery, SendResult.throttled(failure.cause(), failure.delay()));
        } else {
            putBack(delivery);
        }
    }

    private void countFailure(Delivery<T> delivery, Failure failure) {
        long now = clock.getAsLong();
        KeyQueue<T> queue = delivery.queue;
        if (failure.effect() == Effect.TIMED_OUT) {
            pacer.onTimeout(delivery, now);
        }
        endAttempt(delivery, now);
        stats.recordError(failure.cause());
        delivery.failure = failure;
        delivery.failures++;
        if (failure.kind() == Kind.FAILED) {
            countFailedTime(queue, now);
        }
        if (failure.kind() == Kind.INVALID) {
            deadLetter(delivery, failure.cause());
        } else if (!policy.isAtLeastOnce() && failure.effect() != Effect.NONE) {
            dropped = new Stall(describe(delivery, failure.cause()), false);
            finish(delivery);
            owner.onDropped(delivery.record);
        } else if (failure.kind() == Kind.FAILED && queue.failedNanos >= timeoutNanos) {
            deadLetter(delivery, "the key has failed for retry.timeout: " + failure.cause());
        } else {
            retry(delivery, failure, now);
        }
        advance(queue, now);
    }

    private void retry(Delivery<T> delivery, Failure failure, long now) {
        KeyQueue<T> queue = delivery.queue;
        stats.retried.increment();
        queue.state = State.HALTED;
        if (stuck.add(queue)) {
            stuckSinceNanos = stuck.size() == 1 ? now : stuckSinceNanos;
            failingSinceNanos = Objects.requireNonNullElse(failingSinceNanos, now);
            queue.stuckSinceNanos = now;
            stuckRecords += queue.size;
        }
        // The later records of a pipeline fail only because the oldest one has.
        if (queue.failure == null || queue.oldest == delivery) {
            queue.failure = failure.withCause(describe(delivery, failure.cause()));
            queue.countedUntilNanos = now;
        }
    }

    /** Counts the time since a key's last attempt began or ended, if its last result counts. */
    private void countFailedTime(KeyQueue<T> queue, long now) {
        if (queue.failure != null && queue.failure.kind() == Kind.FAILED) {
            queue.failedNanos += Math.min(now - queue.countedUntilNanos, now - outageNanos);
        }
        queue.countedUntilNanos = now;
    }

    /** Reports that a local failure keeps all keys waiting, which is not their failed time. */
    public void onOutage() {
        outageNanos = clock.getAsLong();
    }

    /** Ends an attempt that was not made. The record keeps its place. */
    public void putBack(Delivery<T> delivery) {
        delivery.haltKey();
        advance(delivery.queue, cancelAttempt(delivery));
    }

    /** Ends the attempt of a record that cannot be converted, and makes it a dead letter. */
    public void reject(Delivery<T> delivery, String cause) {
        stats.recordError(cause);
        deadLetter(delivery, cause);
        advance(delivery.queue, cancelAttempt(delivery));
    }

    /** Ends the attempt of a record that needs no delivery, such as a filtered or expired one. */
    public void remove(Delivery<T> delivery) {
        finish(delivery);
        advance(delivery.queue, cancelAttempt(delivery));
    }

    /** Returns the current time. */
    private long cancelAttempt(Delivery<T> delivery) {
        long now = clock.getAsLong();
        endAttempt(delivery, now);
        pacer.refund();
        return now;
    }

    private void endAttempt(Delivery<T> delivery, long now) {
        delivery.queue.inFlight--;
        pacer.onEnd(delivery, now);
    }

    /** Makes dead letters of the records that are being retried, and returns their number. */
    int skip() {
        int count = 0;
        for (KeyQueue<T> queue : List.copyOf(stuck)) {
            Delivery<T> oldest = queue.oldest;
            if (oldest != null && oldest.failure != null) {
                deadLetter(oldest, "skipped by an operator: " + oldest.failure.cause());
                advance(queue, clock.getAsLong());
                count++;
            }
        }
        return count;
    }

    /**
     * Removes and returns the selected records, and forgets for how long keys have failed. The
     * owner must still end their attempts in flight.
     */
    public List<T> withdraw(Predicate<T> isSelected) {
        List<Delivery<T>> selected =
                unfinished.stream().filter(it -> isSelected.test(it.record)).toList();
        for (Delivery<T> delivery : selected) {
            finish(delivery);
            delivery.queue.failedNanos = 0;
            advance(delivery.queue, clock.getAsLong());
        }
        failureTimes.clear();
        return selected.stream().map(Delivery::record).toList();
    }

    private void deadLetter(Delivery<T> delivery, String cause) {
        stats.lastDeadLetter = describe(delivery, cause);
        finish(delivery);
        owner.onDeadLetter(delivery.record, cause);
    }

    private void finish(Delivery<T> delivery) {
        KeyQueue<T> queue = delivery.queue;
        if (queue.state == State.BACKING_OFF && queue.oldest == delivery) {
            backingOff.remove(queue); // the next record need not wait for this one's retry
            queue.state = State.HALTED;
        }
        delivery.isFinished = true;
        unfinished.remove(delivery);
        queue.remove(delivery);
        stuckRecords -= queue.failure == null ? 0 : 1;
        // After a retry, the pipeline grows by one with each finished record.
        queue.maxInFlight = Math.min(maxInFlightPerKey, queue.maxInFlight + 1);
    }

    /** Decides what a key does next, after an attempt has ended or a record has left. */
    private void advance(KeyQueue<T> queue, long now) {
        Delivery<T> oldest = queue.oldest;
        if (oldest == null) {
            unstick(queue);
        }
        if (oldest == null && queue.inFlight == 0) {
            queues.remove(queue.key);
            rememberFailedTime(queue);
        } else if (oldest != null && queue.inFlight == 0 && queue.state == State.HALTED) {
            if (oldest.failure == null) {
                queue.resume();
            } else {
                queue.state = State.BACKING_OFF;
                queue.retryAtNanos = now + backoffNanos(oldest, oldest.failure);
                backingOff.add(queue);
                nextReviewNanos = mustEvict(queue, now) ? now : nextReviewNanos;
            }
        }
        enqueueIfReady(queue);
        if (stuck.isEmpty() && stall != dropped) {
            stall = dropped; // the owner of an empty window does not poll
        }
    }

    private long backoffNanos(Delivery<T> delivery, Failure failure) {
        if (!failure.delay().isZero()) {
            long requested = TimeUnit.NANOSECONDS.convert(failure.delay());
            return Math.clamp(requested, MIN_REQUESTED_DELAY_NANOS, MAX_REQUESTED_DELAY_NANOS);
        }
        long half = policy.backoff().delayNanos(delivery.failures) / 2;
        long delay = half + jitter.nextLong(half + 1);
        // The last attempt is made when the time is up, and not up to one backoff later.
        return failure.kind() == Kind.FAILED
                ? Math.min(delay, timeoutNanos - delivery.queue.failedNanos)
                : delay;
    }

    private void rememberFailedTime(KeyQueue<T> queue) {
        if (queue.failedNanos > 0) {
            failureTimes.put(queue.key, queue.failedNanos);
        }
    }

    private void unstick(KeyQueue<T> queue) {
        if (queue.failure != null) {
            queue.failure = null;
            stuck.remove(queue);
            stuckRecords -= queue.size;
        }
    }

    private void enqueueIfReady(KeyQueue<T> queue) {
        if (queue.isEnqueued || !queue.canSend()) {
            return;
        }
        if (queue.failedNanos > 0 && maxInFlightPerKey == 1) {
            // Sent like a retry, so that keys which hang and have given up do not take all slots.
            queue.state = State.BACKING_OFF;
            queue.retryAtNanos = clock.getAsLong();
            backingOff.add(queue);
        } else {
            queue.isEnqueued = true;
            ready.add(queue);
        }
    }

    private void review(long now) {
        // The interval grows with the work, which bounds the CPU time of a long outage.
        nextReviewNanos = now + REVIEW_NANOS * (1 + stuck.size() / 1000);
        if (!stuck.isEmpty() && owner.maxWaitingRecords() > 0) {
            List.copyOf(stuck).forEach(queue -> evict(queue, now));
        }
        stall = stuck.isEmpty() ? dropped : describeStall(now);
    }

    /** Makes dead letters of a key's waiting records if the source would otherwise drop others. */
    private void evict(KeyQueue<T> queue, long now) {
        Delivery<T> oldest = queue.oldest;
        Failure failure = queue.failure;
        if (oldest == null || failure == null || !mustEvict(queue, now)) {
            return;
        }
        String limit =
                isUsedUp()
                        ? "the window is used up"
                        : "more than " + owner.maxWaitingRecords() + " records wait";
        String cause =
                "evicted, because the broker cannot wait and " + limit + ": " + failure.cause();
        if (queue.state == State.BACKING_OFF) {
            deadLetter(oldest, cause);
            advance(queue, now);
        } else if (failure.effect() == Effect.TIMED_OUT
                && queue.inFlight > 0
                && now - queue.countedUntilNanos >= EVICTION_DELAY_NANOS) {
            // One eviction per attempt cannot keep up with the source if each attempt times out.
            long excess = Math.max(1, stuckRecords - owner.maxWaitingRecords());
            for (; excess > 0 && queue.unsent != null; excess--) {
                deadLetter(queue.unsent, cause);
            }
            advance(queue, now);
        }
    }

    private boolean mustEvict(KeyQueue<T> queue, long now) {
        Failure failure = queue.failure;
        int limit = failure == null ? 0 : owner.maxWaitingRecords();
        return failure != null
                && limit > 0
                && !isStopping
                && (stuckRecords > limit || isUsedUp())
                && now - stuckSinceNanos >= EVICTION_DELAY_NANOS
                && !(failure.kind() == Kind.UNAVAILABLE && failure.effect() == Effect.NONE)
                && owner.hasRoomForDeadLetters();
    }

    /** Returns whether stuck records have brought the whole mapping to a stop. */
    private boolean isUsedUp() {
        return stuckRecords == unfinished.size() && isFull();
    }

    private String describe(Delivery<T> delivery, String cause) {
        String destination = owner.destinationOf(delivery.record);
        // A short name can be the start of another word, as in "topic authorization failed".
        boolean isNamed =
                cause.endsWith(destination)
                        || cause.contains(destination + " ")
                        || cause.contains(destination + ":");
        String key = delivery.queue.key.describeKey();
        return (key.isEmpty() ? "" : "key " + key + ": ")
                + (isNamed ? cause : destination + ": " + cause);
    }

    private @Nullable Stall describeStall(long now) {
        KeyQueue<T> oldest = stuck.getFirst();
        // Evictions keep the keys of a source that cannot wait young, however long it is stuck.
        long since = owner.maxWaitingRecords() > 0 ? stuckSinceNanos : oldest.stuckSinceNanos;
        // Without any success, as after an edit that did not help, nothing suggests that data
        // flows.
        if (hasSucceeded && now - since < STALL_NANOS) {
            return dropped;
        }
        String cause = Objects.requireNonNull(oldest.failure).cause();
        if (isUsedUp()) {
            return new Stall(cause + "; the window is used up, so all later records wait", false);
        }
        return new Stall(
                cause,
                hasSucceeded
                        && (failingSinceNanos == null || now - failingSinceNanos < STALL_NANOS));
    }

    /** Returns what is not being delivered, or {@code null} if data flows. Thread-safe. */
    public @Nullable Stall stall() {
        return stall;
    }

    public int inFlight() {
        return pacer.inFlight();
    }

    /** Returns whether a key that is not waiting for a retry has a record to send. */
    public boolean hasReadyRecords() {
        return !ready.isEmpty();
    }

    public boolean hasStuckRecords() {
        return !stuck.isEmpty();
    }

    /** Returns whether a further record of the key would wait behind one that is being retried. */
    public boolean isStuck(OrderingKey key) {
        KeyQueue<T> queue = queues.get(key);
        return queue != null && queue.failure != null;
    }

    /** Ends retries and evictions, because the mapping is stopping. */
    public void stopRetries() {
        isStopping = true;
    }

    /** Returns the unfinished records and releases them. The window must not be used afterwards. */
    public List<T> close() {
        List<T> records = unfinished.stream().map(Delivery::record).toList();
        // A connector may keep the callback of an attempt, which must not retain other records.
        unfinished.forEach(delivery -> delivery.queue.remove(delivery));
        for (KeyQueue<T> queue : queues.values()) {
            if (queue.inFlight == 0) {
                countFailedTime(queue, clock.getAsLong());
            }
            rememberFailedTime(queue);
        }
        unfinished.clear();
        queues.clear();
        pacer.clear();
        stall = null;
        return records;
    }
}
