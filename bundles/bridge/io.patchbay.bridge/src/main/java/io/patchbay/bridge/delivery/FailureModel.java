package io.patchbay.bridge.delivery;

import io.patchbay.api.bridge.SendResult.Failure;
import io.patchbay.api.bridge.SendResult.Kind;
import io.patchbay.bridge.support.DeliveryPolicy;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether a failure is the fault of its record. The rules are specified in {@code
 * docs/reference/bridge-failures.md}. Not thread-safe.
 *
 * <p>One answer rarely tells: a server returns the same error for a bad record as for a broken
 * database. The model therefore compares records. A record becomes a <em>suspect</em> when it
 * fails, another record is then sent successfully, and it fails again. If nothing succeeds, there
 * are no suspects, and the mapping keeps its data.
 */
final class FailureModel {
    /** This many rejections in a row are taken at their word. More point to the mapping. */
    static final int MAX_REJECTIONS = 10;

    // How often a suspect may fail; see attemptsFor.
    private static final int ATTEMPTS = 10;
    private static final int REFUSED_ATTEMPTS = 7;
    private static final int COSTLY_ATTEMPTS = 2;
    private static final int FLAKY_ATTEMPTS = 100;

    /** A destination is flaky if more than this share of its successes needed a retry. */
    private static final double FLAKY_SHARE = 0.1;

    /** After this many faulty records in a row, any failure of their key counts as a rejection. */
    private static final int FAULTY_KEY_RECORDS = 2;

    private static final int FAILURES_BEFORE_PROBE = 3;
    private static final long PROBE_DELAY_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long URGENT_PROBE_DELAY_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final ProbeRounds.Timing EAGER_PROBES =
            new ProbeRounds.Timing(Duration.ofSeconds(1), Duration.ofSeconds(2));
    private static final ProbeRounds.Timing RARE_PROBES =
            new ProbeRounds.Timing(Duration.ofMillis(100), Duration.ofSeconds(10));

    private static final long MIN_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long MAX_DELAY_NANOS = TimeUnit.HOURS.toNanos(1);

    enum Verdict {
        /** The record waits for another attempt. */
        RETRY,
        /** The record is at fault, and becomes a dead letter. */
        FAULTY,
        /** The record becomes a dead letter because of the mapping's retry limit. */
        EXHAUSTED,
        /** The record is dropped, because another attempt could deliver it twice. */
        DROP
    }

    /** The attempts of one record. A tick is a value of the model's logical clock. */
    static final class History {
        private @Nullable Kind kind;

        /**
         * The last kind that was not an outage. A record that crashes its receiver causes both in
         * turn.
         */
        private @Nullable Kind faultKind;

        private String cause = "";
        private Duration requestedDelay = Duration.ZERO;
        private int failures;
        private int limitedFailures;
        private int backoffStep;

        /** The failures as a suspect. */
        private int strikes;

        private boolean isOutOfAttempts;
        private long sentTick;
        private long successTickAtSend;

        /** Only the success of a record that was sent after this tick is new evidence. */
        private long evidenceTick;

        private long successesAtFirstFailure;
        private long recoveriesAtFirstFailure;

        /** Whether another record has succeeded between the previous attempt and this one. */
        private boolean followsSuccess;

        private boolean isSuspect;

        /** Returns how the model has treated the last failure, or {@code null} without one. */
        @Nullable Kind kind() {
            return kind;
        }

        String cause() {
            return cause;
        }

        int failures() {
            return failures;
        }

        boolean isSuspect() {
            return isSuspect;
        }

        /** Returns whether the record may have caused its last failure. */
        boolean mayBeAtFault() {
            return kind != null && kind != Kind.UNAVAILABLE && kind != Kind.THROTTLED;
        }

        /** Returns whether the destination has answered that it will not take the record. */
        boolean isDeclined() {
            return kind == Kind.REJECTED || kind == Kind.REFUSED;
        }
    }

    /**
     * The circumstances of a failure.
     *
     * @param isOverload whether the mapping's other attempts have caused a timeout
     * @param hasHung whether the attempt has occupied a slot for long before it timed out
     * @param isUrgent whether the record holds up valid records, or is about to fill the queue
     * @param faultyRecords see {@link KeyQueue#faultyRecords}
     * @param stuckKeys the number of keys that wait for a retry
     */
    record Context(
            boolean isOverload,
            boolean hasHung,
            boolean isUrgent,
            int faultyRecords,
            int stuckKeys) {}

    private final DeliveryPolicy policy;
    private long clock;
    private long successes;

    /** When the newest successful attempt was sent. */
    private long successTick;

    /** The successes of records that had failed before, other than in an outage. */
    private long recoveries;

    /**
     * Whether the last doubtful failure has turned out to be its record's fault, so that the next
     * is likely too.
     */
    private boolean expectsFaultyRecords;

    private long rejectionsLeft = MAX_REJECTIONS;
    private boolean isRunConfirmed;
    private int unexplainedFailures;

    FailureModel(DeliveryPolicy policy) {
        this.policy = policy;
    }

    /** Takes no rejection at its word until a record has succeeded. */
    void distrust() {
        rejectionsLeft = 0;
    }

    /** Allows probes right after the next failure. */
    void probeEarly() {
        expectsFaultyRecords = true;
    }

    void onSend(History record) {
        record.sentTick = ++clock;
        record.followsSuccess = hasNewEvidence(record);
        record.successTickAtSend = successTick;
    }

    private boolean hasNewEvidence(History record) {
        return record.faultKind != null && successTick > record.evidenceTick;
    }

    void onSuccess(History record) {
        successes++;
        successTick = Math.max(successTick, record.sentTick);
        recoveries += record.faultKind == null ? 0 : 1;
        expectsFaultyRecords &= !record.mayBeAtFault();
        rejectionsLeft = MAX_REJECTIONS;
        isRunConfirmed = false;
        unexplainedFailures = 0;
    }

    /** Records the success of a record that follows a run of failed ones of the given length. */
    void onSuccessAfterRun(long length) {
        var probe = new History();
        onSend(probe);
        onSuccess(probe);
        rejectionsLeft += length;
        isRunConfirmed = true;
    }

    Verdict onFailure(History record, Failure failure, Context context) {
        Kind kind = classify(failure.kind(), context);

        update(record, kind, failure);
        if (!policy.isAtLeastOnce() && failure.kind() != Kind.THROTTLED && kind != Kind.REFUSED) {
            return kind == Kind.REJECTED ? Verdict.FAULTY : Verdict.DROP;
        }
        boolean isFaulty =
                switch (kind) {
                    case REJECTED -> record.isSuspect || rejectionsLeft-- > 0;
                    case REFUSED ->
                            (isRunConfirmed && rejectionsLeft-- > 0)
                                    || (record.isSuspect && strike(record, context));
                    case RETRIABLE, TIMED_OUT -> record.isSuspect && strike(record, context);
                    case UNAVAILABLE, THROTTLED, INTERRUPTED -> false;
                };
        if (isFaulty) {
            expectsFaultyRecords |= kind != Kind.REJECTED;
            return Verdict.FAULTY;
        }
        boolean isLimited =
                policy.retryLimit() > 0 && !record.isDeclined() && kind != Kind.THROTTLED;
        return isLimited && ++record.limitedFailures > policy.retryLimit()
                ? Verdict.EXHAUSTED
                : Verdict.RETRY;
    }

    private static Kind classify(Kind reported, Context context) {
        if (context.isOverload) {
            return Kind.THROTTLED;
        }
        boolean isOutage = reported == Kind.UNAVAILABLE || reported == Kind.THROTTLED;
        return !isOutage && context.faultyRecords >= FAULTY_KEY_RECORDS ? Kind.REJECTED : reported;
    }

    private void update(History record, Kind kind, Failure failure) {
        if (record.failures++ == 0) {
            record.successesAtFirstFailure = successes;
            record.recoveriesAtFirstFailure = recoveries;
        }
        record.kind = kind;
        record.cause = failure.cause();
        record.requestedDelay = failure.delay();

        record.backoffStep++;
        if (!record.mayBeAtFault()) {
            return;
        }
        if (record.followsSuccess && !record.isSuspect) {
            record.backoffStep = 1; // so that the verdict does not take the longest delays
        }
        // Evidence about one kind of failure says nothing about another.
        record.isSuspect = record.followsSuccess || (record.isSuspect && record.faultKind == kind);
        // Rejections often arrive ahead of the successes of records that were sent after them.
        long firstTick = kind == Kind.REJECTED ? record.sentTick : clock;
        record.evidenceTick =
                record.faultKind == null
                        ? firstTick
                        : Math.max(record.evidenceTick, record.successTickAtSend);
        record.faultKind = kind;
        unexplainedFailures += record.isSuspect ? 0 : 1;
    }

    /** Counts a failure against a suspect, and returns whether it was its last attempt. */
    private boolean strike(History record, Context context) {
        record.isOutOfAttempts = ++record.strikes >= attemptsFor(record, context);
        // One success in the middle of an outage must not condemn the records of all keys.
        boolean isException =
                record.followsSuccess
                        || successes - record.successesAtFirstFailure >= context.stuckKeys;
        boolean hasOwnLimit = policy.retryLimit() > 0 && !context.isUrgent && !record.isDeclined();
        return record.isOutOfAttempts && isException && !hasOwnLimit;
    }

    private int attemptsFor(History record, Context context) {
        if (isFlaky(record)) {
            return FLAKY_ATTEMPTS;
        }
        // Two attempts prove little if a retry has helped another record meanwhile.
        boolean hangsAlone = context.hasHung && recoveries == record.recoveriesAtFirstFailure;
        if (context.faultyRecords > 0 || hangsAlone) {
            return COSTLY_ATTEMPTS;
        }
        return record.kind == Kind.REFUSED ? REFUSED_ATTEMPTS : ATTEMPTS;
    }

    /**
     * Returns whether retries have often helped others since the record first failed, as under a
     * quota.
     */
    private boolean isFlaky(History record) {
        return recoveries - record.recoveriesAtFirstFailure
                > FLAKY_SHARE * (successes - record.successesAtFirstFailure);
    }

    /**
     * Returns whether an attempt ahead of the backoff would bring the verdict on a record nearer.
     */
    boolean needsAttempt(History record, boolean isUrgent) {
        if (!record.mayBeAtFault() || !record.requestedDelay.isZero()) {
            return false;
        }
        return record.isSuspect
                ? !isFlaky(record)
                        && (isUrgent || policy.retryLimit() == 0)
                        && (record.isOutOfAttempts ? hasNewEvidence(record) : isUrgent)
                : hasNewEvidence(record);
    }

    /** Returns whether a record may be given up without proof. A refusal says nothing about it. */
    boolean mayMakeRoom(History record) {
        return record.mayBeAtFault() && record.kind != Kind.REFUSED;
    }

    long retryDelayNanos(History record) {
        return record.requestedDelay.isZero()
                ? policy.backoff().jitteredDelayNanos(record.backoffStep)
                : Math.clamp(
                        TimeUnit.NANOSECONDS.convert(record.requestedDelay),
                        MIN_DELAY_NANOS,
                        MAX_DELAY_NANOS);
    }

    /** Returns whether everything fails, so that retrying every key would only add load. */
    boolean isBlocked() {
        return unexplainedFailures > MAX_REJECTIONS;
    }

    /**
     * Returns how later records may be tried ahead of a failed one, or {@code null} if they may
     * not. Without such probes, a mapping with a single key could never find a suspect. They are
     * rare unless the record was rejected, because an outage is then the more likely cause.
     */
    ProbeRounds.@Nullable Timing probeTiming(
            History record, long stuckNanos, boolean isQueueFilling) {
        if (!record.mayBeAtFault() || (record.isSuspect && !record.isOutOfAttempts)) {
            return null;
        }
        if (record.kind == Kind.REJECTED) {
            return EAGER_PROBES;
        }
        if (expectsFaultyRecords) {
            return RARE_PROBES;
        }
        long delay = isQueueFilling ? URGENT_PROBE_DELAY_NANOS : PROBE_DELAY_NANOS;
        return stuckNanos >= delay && (record.failures >= FAILURES_BEFORE_PROBE || isBlocked())
                ? RARE_PROBES
                : null;
    }
}
