package io.patchbay.bridge.delivery;

import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.SendResult.Failure;
import io.patchbay.api.bridge.SendResult.Kind;
import io.patchbay.bridge.support.DeliveryPolicy;
import io.patchbay.bridge.support.MappingStats;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The records that a mapping has read and not finished. It hands them out in order per key and at
 * the destination's pace, and carries out the verdicts of the {@link FailureModel}.
 *
 * <p>The owner {@linkplain #add adds} records, sends what {@link #next} returns, and ends each
 * attempt with {@link #succeed}, {@link #fail}, {@link #putBack} or {@link #remove}. Confined to
 * one thread, except for {@link #stall}.
 *
 * @param <T> the owner's representation of a record
 */
public final class DeliveryWindow<T> {
    static final int MAX_RECORDS = 10_000;

    /** How far a mapping may get past its oldest unfinished record. A crash repeats that much. */
    static final int MAX_SPAN = 100_000;

    private static final long REVIEW_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long OVERTAKE_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long HANG_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** This many interrupted probes suggest a crash, and as many are then sent on their own. */
    private static final int INTERRUPTED_PROBES = 4;

    /** Further interruptions of a record get a backoff and are reported, as they may not end. */
    private static final int MAX_INTERRUPTIONS = 10;

    /** Even a source that cannot wait gets this long, so that a single retry costs no record. */
    private static final long SOURCE_GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final ProbeRounds.Timing LOOK_AHEAD =
            new ProbeRounds.Timing(Duration.ofSeconds(1), Duration.ofSeconds(10));
    private static final ProbeRounds.Timing MAKE_ROOM =
            new ProbeRounds.Timing(Duration.ZERO, Duration.ofMinutes(1));

    /** One direction of a mapping. Its methods must not call the window. */
    public interface Owner<T> {
        void onDelivered(T record);

        void onDeadLetter(T record, String cause);

        /** Called for a failed record of an at-most-once mapping. */
        void onDropped(T record);

        /** Names where a record goes, such as {@code topic orders}, or returns an empty string. */
        String destinationOf(T record);

        /** Returns whether memory allows no further record. */
        boolean isBufferFull();

        /**
         * Returns whether an attempt that is due may start. After a refusal, the owner must call
         * {@link DeliveryWindow#next} again once it may.
         */
        default boolean tryReserveSlot() {
            return true;
        }

        /** Returns whether the records behind the window will soon be refused. */
        default boolean isQueueFilling() {
            return false;
        }

        /** Returns whether a record keeps so much of the queue occupied that it will fill up. */
        default boolean isPinningQueue(T record) {
            return false;
        }

        /** See {@link io.patchbay.api.bridge.Source#maxWaitingRecords}. */
        default int maxWaitingRecords() {
            return 0;
        }

        /**
         * Returns whether failed records may become dead letters so that later ones can be tried.
         */
        default boolean mayMakeRoom() {
            return false;
        }

        /** Returns whether the owner can send probes from beyond the window. */
        default boolean canLookAhead() {
            return false;
        }
    }

    /** What to do with a record beyond the window in the search for one that succeeds. */
    public enum ProbeAdvice {
        SEND,
        SKIP,
        WAIT
    }

    private final Owner<T> owner;
    private final DeliveryPolicy policy;
    private final MappingStats stats;
    private final LongSupplier clock;
    private final int maxInFlightPerKey;
    private final FailureModel model;
    private final Pacer pacer;
    private final StallTracker stalls = new StallTracker();
    private final ProbeRounds probes = new ProbeRounds();
    private final ProbeRounds lookAhead = new ProbeRounds();

    private final SequencedSet<Delivery<T>> unfinished = new LinkedHashSet<>();
    private final Map<OrderingKey, KeyQueue<T>> queues = new HashMap<>();
    private final Deque<KeyQueue<T>> ready = new ArrayDeque<>();
    private final NavigableSet<KeyQueue<T>> schedule =
            new TreeSet<>(
                    (a, b) ->
                            a.retryAtNanos == b.retryAtNanos
                                    ? Long.compare(a.id, b.id)
                                    : Long.signum(a.retryAtNanos - b.retryAtNanos));

    /** The keys whose last result was a failure, oldest first, each with its description. */
    private final SequencedMap<KeyQueue<T>, String> stuck = new LinkedHashMap<>();

    private int stuckRecords;

    /** Since when at least one key has been stuck. */
    private long stuckSinceNanos;

    private long newestSequence;
    private long nextReviewNanos;

    /** Spaces out the retries of a blocked mapping, however many keys it has. */
    private long nextRetryNanos;

    /** The topic whose refusal has started the current look-ahead, if any. */
    private @Nullable String refusedTopic;

    private long lastSuccessNanos;
    private int roomToMake = 1;
    private boolean wasRetry;
    private boolean isSlotRefused;
    private boolean isStopping;
    private volatile @Nullable Stall stall;

    /**
     * Creates an empty window.
     *
     * @param isPipelined whether several records of one key may be in flight
     * @param clock returns monotonic nanoseconds
     */
    public DeliveryWindow(
            Owner<T> owner,
            DeliveryPolicy policy,
            boolean isPipelined,
            MappingStats stats,
            LongSupplier clock) {
        this.owner = owner;
        this.policy = policy;
        this.stats = stats;
        this.clock = clock;
        this.maxInFlightPerKey = isPipelined ? MAX_RECORDS : 1;
        this.model = new FailureModel(policy);
        this.nextReviewNanos = clock.getAsLong();
        this.nextRetryNanos = nextReviewNanos;
        this.lastSuccessNanos = nextReviewNanos;
        this.pacer = new Pacer(policy, nextReviewNanos);
    }

    /** Makes no dead letter of a rejected record until another has succeeded. */
    public void distrust() {
        model.distrust();
    }

    /** Keeps each restart of a broken mapping from making further dead letters. */
    public void distrustIfBlockedBefore(int deadLetters) {
        if (deadLetters >= FailureModel.MAX_REJECTIONS) {
            distrust();
        }
    }

    /** Skips the wait before the first probe, because an earlier window has already waited. */
    public void probeEarly() {
        model.probeEarly();
    }

    /** Returns whether a few more attempts will bring the verdict on the oldest record. */
    public boolean hasSuspect() {
        return !unfinished.isEmpty() && model.needsAttempt(unfinished.getFirst().history, true);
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

    /** Adds a record. Sequence numbers must increase, and must not be negative. */
    public void add(OrderingKey key, long sequence, T record) {
        KeyQueue<T> queue =
                queues.computeIfAbsent(key, it -> new KeyQueue<>(it, sequence, maxInFlightPerKey));
        var delivery = new Delivery<>(record, sequence, queue);
        newestSequence = sequence;
        unfinished.add(delivery);
        queue.waiting.put(sequence, delivery);
        stuckRecords += isStuck(queue) ? 1 : 0;
        markIfReady(queue);
    }

    /** Starts the next attempt, or returns {@code null} if none is due. Call it periodically. */
    public @Nullable Delivery<T> next() {
        long now = clock.getAsLong();
        if (now - nextReviewNanos >= 0 && !isStopping) {
            review(now);
        }
        isSlotRefused = false;
        if (!pacer.hasSlot() || pacer.delayNanos(now) > 0) {
            return null;
        }
        while (!ready.isEmpty() && !ready.element().canSend()) {
            ready.remove().isReady = false;
        }
        boolean isRetryDue = retryDelayNanos(now) <= 0;
        if ((isRetryDue || !ready.isEmpty()) && !owner.tryReserveSlot()) {
            isSlotRefused = true;
            return null;
        }
        // Retries and first attempts take turns, so that neither starves the other.
        wasRetry = isRetryDue && (!wasRetry || ready.isEmpty());
        if (wasRetry) {
            KeyQueue<T> queue = schedule.removeFirst();
            queue.isScheduled = false;
            resume(queue);
            nextRetryNanos = now + Math.min(policy.backoff().min().toNanos(), IDLE_NANOS);
            return start(queue, now);
        }
        KeyQueue<T> queue = ready.poll();
        if (queue == null) {
            return null;
        }
        queue.isReady = false;
        return start(queue, now);
    }

    private Delivery<T> start(KeyQueue<T> queue, long now) {
        Delivery<T> probe = queue.nextProbe;
        if (probe != null && model.needsAttempt(queue.head().history, true)) {
            probe = null; // another key has provided the evidence
        }
        queue.nextProbe = null;
        Delivery<T> delivery = probe == null ? queue.head() : probe;
        delivery.isProbe = probe != null;
        delivery.isRetry = isStuck(queue);
        queue.waiting.remove(delivery.sequence);
        queue.inFlight++;
        queue.lastSentNanos = now;
        model.onSend(delivery.history);
        pacer.onSend(delivery, now);
        markIfReady(queue);
        return delivery;
    }

    private long retryDelayNanos(long now) {
        if (schedule.isEmpty() || isStopping || !pacer.hasRetrySlot()) {
            return IDLE_NANOS;
        }
        KeyQueue<T> queue = schedule.first();
        FailureModel.History history = queue.head().history;
        boolean isSpaced =
                model.isBlocked() && history.mayBeAtFault() && !model.needsAttempt(history, false);
        return Math.max(queue.retryAtNanos - now, isSpaced ? nextRetryNanos - now : 0);
    }

    /** Returns how long the owner may wait for a record or result before it calls {@link #next}. */
    public long idleNanos() {
        long now = clock.getAsLong();
        long limit = stuck.isEmpty() ? IDLE_NANOS : REVIEW_NANOS;
        long due = Math.max(pacer.delayNanos(now), ready.isEmpty() ? retryDelayNanos(now) : 0);
        return pacer.hasSlot() && !isSlotRefused ? Math.min(limit, due) : limit;
    }

    /** Ends an attempt that the destination has accepted. */
    public void succeed(Delivery<T> delivery) {
        long now = clock.getAsLong();
        KeyQueue<T> queue = delivery.queue;
        endAttempt(delivery, now);
        pacer.onSuccess(delivery, now);
        model.onSuccess(delivery.history);
        stalls.onSuccess(queue.key.topic());
        lastSuccessNanos = now;
        roomToMake = 1;
        lookAhead.reset();
        probes.reset();
        if (delivery.isProbe) {
            queue.acceptedProbe = delivery;
            queue.waiting.put(delivery.sequence, delivery);
        } else {
            queue.acceptedProbe = null;
            queue.faultyRecords = 0;
            queue.triedSequence = -1;
            finish(delivery);
            if (!queue.isHalted) {
                unstick(queue);
                // After a retry, the pipeline grows by one with each result.
                queue.maxInFlight = Math.min(maxInFlightPerKey, queue.maxInFlight + 1);
            }
            owner.onDelivered(delivery.record);
        }
        advance(queue, now);
    }

    /** Ends an attempt that has failed. */
    public void fail(Delivery<T> delivery, Failure failure) {
        if (failure.kind() != Kind.INTERRUPTED) {
            countFailure(delivery, failure);
        } else if (++delivery.interruptions > MAX_INTERRUPTIONS) {
            countFailure(delivery, SendResult.throttled(failure.cause(), failure.delay()));
        } else {
            delivery.queue.isHalted = true; // until its later records are back as well
            putBack(delivery);
        }
    }

    private void countFailure(Delivery<T> delivery, Failure failure) {
        long now = clock.getAsLong();
        KeyQueue<T> queue = delivery.queue;
        boolean isOverload = failure.kind() == Kind.TIMED_OUT && pacer.onTimeout(delivery, now);
        endAttempt(delivery, now);
        var context =
                new FailureModel.Context(
                        isOverload,
                        failure.kind() == Kind.TIMED_OUT && now - delivery.sentNanos >= HANG_NANOS,
                        isUrgent(delivery),
                        queue.faultyRecords,
                        stuck.size());
        queue.hasHung = context.hasHung() && !isOverload;
        stats.recordError(failure.cause());
        if (delivery.isProbe) {
            queue.isHalted = true;
        }
        switch (model.onFailure(delivery.history, failure, context)) {
            case RETRY -> keep(delivery, now);
            case FAULTY -> {
                queue.faultyRecords += failure.kind() == Kind.REJECTED ? 0 : 1;
                stalls.onFaulty(
                        queue.key.topic(), describe(delivery), failure.kind() == Kind.REFUSED, now);
                if (!policy.isAtLeastOnce()) {
                    stalls.onDiscarded(describe(delivery), false);
                }
                deadLetter(delivery);
            }
            case EXHAUSTED -> {
                stalls.onDiscarded(describe(delivery), false);
                deadLetter(delivery);
            }
            case DROP -> {
                stalls.onDiscarded(describe(delivery), true);
                finish(delivery);
                updateStall(now);
                owner.onDropped(delivery.record);
            }
        }
        if (queue.isHalted && queue.inFlight == 0 && !queue.waiting.isEmpty() && !isStopping) {
            probeIfDue(delivery, now);
        }
        advance(queue, now);
        if (stall == null && stuck.isEmpty()) {
            updateStall(now); // the owner of an empty window does not poll
        }
    }

    /** Ends an attempt that was not made. The record keeps its place. */
    public void putBack(Delivery<T> delivery) {
        long now = clock.getAsLong();
        endAttempt(delivery, now);
        pacer.refund();
        delivery.queue.waiting.put(delivery.sequence, delivery);
        advance(delivery.queue, now);
    }

    /** Ends the attempt of a record that needs no delivery, such as a filtered or expired one. */
    public void remove(Delivery<T> delivery) {
        long now = clock.getAsLong();
        KeyQueue<T> queue = delivery.queue;
        endAttempt(delivery, now);
        pacer.refund();
        nextRetryNanos = delivery.isRetry ? now : nextRetryNanos;
        finish(delivery);
        if (delivery.isProbe && !queue.isHalted && probes.isRunning(now)) {
            queue.nextProbe = queue.firstUntried();
        }
        advance(queue, now);
    }

    private void endAttempt(Delivery<T> delivery, long now) {
        delivery.queue.inFlight--;
        pacer.onEnd(delivery, now);
    }

    private void keep(Delivery<T> delivery, long now) {
        KeyQueue<T> queue = delivery.queue;
        stats.retried.increment();
        queue.isHalted = true;
        queue.waiting.put(delivery.sequence, delivery);
        if (delivery.history.mayBeAtFault()) {
            queue.triedSequence = Math.max(queue.triedSequence, delivery.sequence);
        }
        repeatProbeAfterCrash(delivery);
        if (!isStuck(queue)) {
            stuckSinceNanos = stuck.isEmpty() ? now : stuckSinceNanos;
            queue.stuckSinceNanos = now;
            stuckRecords += queue.size();
            stalls.onKeyStuck(now);
        }
        if (!isStuck(queue) || queue.head() == delivery) {
            stuck.put(queue, describe(delivery));
        }
    }

    /** If the oldest record crashes its receiver, a probe can only succeed without following it. */
    private void repeatProbeAfterCrash(Delivery<T> failed) {
        KeyQueue<T> queue = failed.queue;
        boolean isUnavailable = failed.history.kind() == Kind.UNAVAILABLE;
        if (failed.isProbe && isUnavailable) {
            queue.interruptedProbes = (queue.interruptedProbes + 1) % (2 * INTERRUPTED_PROBES);
            queue.nextProbe = queue.interruptedProbes >= INTERRUPTED_PROBES ? failed : null;
        } else if (failed.isProbe || isUnavailable) {
            queue.interruptedProbes = 0;
        }
    }

    private void deadLetter(Delivery<T> delivery) {
        FailureModel.History history = delivery.history;
        if (!history.isSuspect()) {
            stalls.onUnprovenDeadLetter(describe(delivery));
        }
        finish(delivery);
        owner.onDeadLetter(
                delivery.record,
                history.isDeclined() || history.failures() == 1
                        ? history.cause()
                        : "failed after " + history.failures() + " attempts: " + history.cause());
    }

    /** Makes a dead letter of a key's oldest record to make room, although it may be valid. */
    private void evictHead(KeyQueue<T> queue) {
        unschedule(queue);
        queue.nextProbe = null;
        deadLetter(queue.waiting.pollFirstEntry().getValue());
        resume(queue);
    }

    /** One eviction per attempt cannot keep up with the source if each attempt times out. */
    private void evictBehindHangingAttempt(KeyQueue<T> queue, long now) {
        if (!queue.hasHung || queue.inFlight == 0 || now - queue.lastSentNanos < HANG_NANOS) {
            return;
        }
        while (!queue.waiting.isEmpty() && mustEvict(queue, now)) {
            Delivery<T> oldest = queue.waiting.pollFirstEntry().getValue();
            if (oldest == queue.acceptedProbe) {
                queue.acceptedProbe = null;
            }
            finish(oldest);
            owner.onDeadLetter(oldest.record, "waited behind a failed record: " + stuck.get(queue));
            if (stuckRecords <= owner.maxWaitingRecords()) {
                return; // the buffer stays full until the dead letter is stored
            }
        }
    }

    private void finish(Delivery<T> delivery) {
        unfinished.remove(delivery);
        stuckRecords -= isStuck(delivery.queue) ? 1 : 0;
    }

    /** Decides what a key does next, after one of its attempts has ended. */
    private void advance(KeyQueue<T> queue, long now) {
        Delivery<T> accepted = queue.acceptedProbe;
        if (accepted != null && queue.inFlight == 0 && queue.head() == accepted) {
            queue.acceptedProbe = null;
            queue.faultyRecords = 0;
            queue.waiting.remove(accepted.sequence);
            finish(accepted);
            stalls.onSuccess(queue.key.topic());
            unstick(queue);
            owner.onDelivered(accepted.record);
        }
        if (queue.size() == 0) {
            unstick(queue);
            queues.remove(queue.key);
        } else if (queue.isHalted && queue.inFlight == 0) {
            Delivery<T> head = queue.head();
            if (head.history.kind() == null) {
                resume(queue);
            } else {
                if (mustEvict(queue, now)) {
                    nextReviewNanos = now; // which evicts from the oldest stuck key first
                }
                boolean isDue = model.needsAttempt(head.history, isUrgent(head));
                schedule(queue, isDue ? now : now + model.retryDelayNanos(head.history));
            }
        }
        markIfReady(queue);
    }

    /** Looks for a record that succeeds: behind the oldest of the key, and beyond the window. */
    private void probeIfDue(Delivery<T> failed, long now) {
        KeyQueue<T> queue = failed.queue;
        FailureModel.History head = queue.head().history;
        if (!failed.history.mayBeAtFault()
                || !head.mayBeAtFault()
                || queue.head() == queue.acceptedProbe
                || model.needsAttempt(head, false)) {
            return;
        }
        ProbeRounds.Timing timing =
                model.probeTiming(head, now - queue.stuckSinceNanos, owner.isQueueFilling());
        Delivery<T> probe = queue.firstUntried();
        if (isUsedUp() && owner.canLookAhead()) {
            ProbeRounds.Timing ahead = head.isDeclined() ? LOOK_AHEAD : timing;
            if (ahead != null && lookAhead.tryStart(ahead, now)) {
                refusedTopic = head.kind() == Kind.REFUSED ? queue.key.topic() : null;
            }
        }
        if (timing == null || queue.acceptedProbe != null || !mayOvertake(queue, now)) {
            return;
        }
        if (!failed.isProbe && queue.waiting.size() > 1 && probes.tryStart(timing, now)) {
            queue.nextProbe = probe != null ? probe : queue.nextRepeatedProbe();
        } else if (probes.isRunning(now)) {
            queue.nextProbe = probe;
        }
        if (queue.nextProbe != null) {
            resume(queue);
        }
    }

    /** Other keys give the same evidence without risking the order, so they get time to do so. */
    private boolean mayOvertake(KeyQueue<T> queue, long now) {
        return queue.head().history.kind() == Kind.REJECTED
                || isUrgent(queue.head())
                || now - queue.stuckSinceNanos >= OVERTAKE_DELAY_NANOS;
    }

    /**
     * Without a look-ahead, only room for new records can reveal the end of a run of bad ones. The
     * room doubles each time if they were rejected. Other errors more likely come from an outage.
     */
    private void makeRoom(long now) {
        int left = roomToMake;
        for (KeyQueue<T> queue : List.copyOf(stuck.keySet())) {
            if (left == 0
                    || !queue.isScheduled
                    || queue.firstUntried() != null
                    || queue.acceptedProbe != null) {
                continue;
            }
            int before = left;
            while (left > 0
                    && !queue.waiting.isEmpty()
                    && model.mayMakeRoom(queue.head().history)) {
                boolean isRejected = queue.head().history.kind() == Kind.REJECTED;
                left = isRejected ? left - 1 : 0;
                roomToMake += isRejected ? 1 : 0;
                evictHead(queue);
            }
            if (left < before) {
                lookAhead.tryStart(MAKE_ROOM, now);
                advance(queue, now);
            }
        }
    }

    /** Returns whether the owner should now try records from beyond the window, one at a time. */
    public boolean isLookingAhead() {
        long now = clock.getAsLong();
        return lookAhead.isRunning(now) && pacer.hasSlot() && pacer.delayNanos(now) == 0;
    }

    /** Returns whether a record beyond the window could show more than those within it. */
    public ProbeAdvice adviseProbe(OrderingKey key) {
        KeyQueue<T> queue = queues.get(key);
        if (key.topic().equals(refusedTopic)) {
            return ProbeAdvice.SKIP;
        }
        if (queue != null && queue.inFlight > 0) {
            return ProbeAdvice.WAIT;
        }
        if (queue != null
                && (queue.firstUntried() != null || !queue.head().history.mayBeAtFault())) {
            return queue.head().history.kind() == Kind.REJECTED
                    ? ProbeAdvice.WAIT
                    : ProbeAdvice.SKIP;
        }
        pacer.charge(clock.getAsLong());
        return ProbeAdvice.SEND;
    }

    /** Ends the current look-ahead, because the destination is away or no record is left. */
    public void endLookAhead() {
        lookAhead.end(clock.getAsLong());
    }

    /** Records the success of a probe that is the given number of records beyond the window. */
    public void onLookAheadSucceeded(long distance) {
        model.onSuccessAfterRun(unfinished.size() + distance);
        endLookAhead();
    }

    /** Applies what other keys have shown since each stuck key was scheduled. */
    private void review(long now) {
        // The interval grows with the work, which bounds the CPU time of a long outage.
        nextReviewNanos = now + REVIEW_NANOS * (1 + stuck.size() / 1000);
        for (KeyQueue<T> queue : List.copyOf(stuck.keySet())) {
            if (!queue.isScheduled) {
                evictBehindHangingAttempt(queue, now);
                continue;
            }
            Delivery<T> head = queue.head();
            if (mustEvict(queue, now)) {
                evictHead(queue);
                advance(queue, now);
            } else if (queue.retryAtNanos - now > 0
                    && (model.needsAttempt(head.history, isUrgent(head))
                            || hasNewProbe(queue, now))) {
                schedule(queue, now);
            }
        }
        if (!stuck.isEmpty()
                && now - lastSuccessNanos >= MAKE_ROOM.interval().toNanos()
                && now - stuckSinceNanos >= MAKE_ROOM.interval().toNanos()
                && lookAhead.isDue(now)
                && isUsedUp()
                && owner.mayMakeRoom()) {
            makeRoom(now);
        }
        updateStall(now);
    }

    private boolean hasNewProbe(KeyQueue<T> queue, long now) {
        return queue.acceptedProbe == null
                && queue.nextProbe == null
                && probes.isDue(now)
                && mayOvertake(queue, now)
                && queue.firstUntried() != null
                && model.probeTiming(
                                queue.head().history,
                                now - queue.stuckSinceNanos,
                                owner.isQueueFilling())
                        != null;
    }

    /** Returns whether further waiting would make the source drop records. */
    private boolean mustEvict(KeyQueue<T> queue, long now) {
        int limit = owner.maxWaitingRecords();
        return limit > 0
                && !isStopping
                && (stuckRecords > limit || isUsedUp())
                && now - stuckSinceNanos >= SOURCE_GRACE_NANOS
                && queue.head().history.kind() != Kind.THROTTLED;
    }

    /** Returns whether stuck records have brought the whole mapping to a stop. */
    private boolean isUsedUp() {
        return stuckRecords == unfinished.size() && isFull();
    }

    private boolean isUrgent(Delivery<T> delivery) {
        return delivery.queue.acceptedProbe != null
                || owner.isPinningQueue(delivery.record)
                || (stuckRecords == unfinished.size() && (isFull() || owner.isQueueFilling()));
    }

    private boolean isStuck(KeyQueue<T> queue) {
        return !stuck.isEmpty() && stuck.containsKey(queue);
    }

    private void unstick(KeyQueue<T> queue) {
        if (isStuck(queue)) {
            stuck.remove(queue);
            stuckRecords -= queue.size();
        }
        if (stall != null && stuck.isEmpty()) {
            updateStall(clock.getAsLong());
        }
    }

    private void resume(KeyQueue<T> queue) {
        queue.isHalted = false;
        queue.maxInFlight = 1;
    }

    private void schedule(KeyQueue<T> queue, long nanos) {
        unschedule(queue);
        queue.retryAtNanos = nanos;
        queue.isScheduled = true;
        schedule.add(queue);
    }

    private void unschedule(KeyQueue<T> queue) {
        schedule.remove(queue);
        queue.isScheduled = false;
    }

    private void markIfReady(KeyQueue<T> queue) {
        if (!queue.isReady && queue.canSend()) {
            queue.isReady = true;
            ready.add(queue);
        }
    }

    private String describe(Delivery<T> delivery) {
        String destination = owner.destinationOf(delivery.record);
        String cause = delivery.history.cause();
        // A short name can be the start of another word, as in "topic authorization failed".
        boolean isNamed =
                destination.isEmpty()
                        || cause.endsWith(destination)
                        || cause.contains(destination + " ")
                        || cause.contains(destination + ":");
        return isNamed ? cause : destination + ": " + cause;
    }

    private void updateStall(long now) {
        Map.Entry<KeyQueue<T>, String> oldest = stuck.firstEntry();
        if (oldest == null) {
            stall = stalls.describeDiscarded(now);
            return;
        }
        // Evictions keep the keys of a source that cannot wait young, however long it is stuck.
        long since =
                owner.maxWaitingRecords() > 0 ? stuckSinceNanos : oldest.getKey().stuckSinceNanos;
        stall = stalls.describe(oldest.getValue(), now - since, isUsedUp(), now);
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

    /** Returns whether the last result of any key was a failure. */
    public boolean hasStuckRecords() {
        return !stuck.isEmpty();
    }

    /** Ends retries, probes and evictions, because the mapping is stopping. */
    public void stopRetries() {
        isStopping = true;
    }

    /** Returns the unfinished records and releases them. The window must not be used afterwards. */
    public List<T> close() {
        List<T> records = unfinished.stream().map(Delivery::record).toList();
        queues.values().forEach(queue -> queue.waiting.clear());
        unfinished.clear();
        queues.clear();
        pacer.clear();
        stall = null;
        return records;
    }
}
