package io.patchbay.api.bridge;

import java.time.Duration;
import java.util.Objects;

/**
 * The result of one attempt to send a record. A connector reports what it knows about that attempt.
 * The bridge compares the results of all records of the mapping, and decides whether a record is
 * retried or becomes a dead letter; see {@code docs/reference/bridge-failures.md}.
 *
 * <p>Causes are shown to operators. They should name the topic or partition concerned, and must not
 * contain secrets or payload data.
 */
public sealed interface SendResult {
    /** The broker has durably accepted the record. */
    SendResult ACCEPTED = new Accepted();

    /** What is known about a failure. */
    enum Kind {
        /** The record's content is not acceptable, for example because it is too large. */
        REJECTED,

        /**
         * The broker did not process the record because of where it goes or who sends it: the topic
         * does not exist, or a permission or credential is missing.
         */
        REFUSED,

        /** An error that either the record or the broker may have caused, such as HTTP 500. */
        RETRIABLE,

        /** Like {@link #RETRIABLE}, but too many concurrent requests may be the cause as well. */
        TIMED_OUT,

        /**
         * The broker, or the part of it that the record needs, is out of service. The record is not
         * the cause. It may have been processed.
         */
        UNAVAILABLE,

        /** The broker did not process the record, and has asked the sender to slow down. */
        THROTTLED,

        /**
         * The attempt was given up because of another record, which may belong to another mapping.
         * The bridge repeats it at once, and neither counts nor reports it unless that keeps
         * happening. After {@link Sink#requireAtMostOnce}, the record must not have been processed.
         */
        INTERRUPTED
    }

    /** Returns a failure of the kind {@link Kind#REJECTED}. */
    static Failure rejected(String cause) {
        return new Failure(Kind.REJECTED, cause, Duration.ZERO);
    }

    /** Returns a failure of the kind {@link Kind#REFUSED}. */
    static Failure refused(String cause) {
        return new Failure(Kind.REFUSED, cause, Duration.ZERO);
    }

    /** Returns a failure of the kind {@link Kind#RETRIABLE}, which is the choice when in doubt. */
    static Failure retry(String cause) {
        return new Failure(Kind.RETRIABLE, cause, Duration.ZERO);
    }

    /** Returns a failure of the kind {@link Kind#TIMED_OUT}. */
    static Failure timedOut(String cause) {
        return new Failure(Kind.TIMED_OUT, cause, Duration.ZERO);
    }

    /** Returns a failure of the kind {@link Kind#UNAVAILABLE}. */
    static Failure unavailable(String cause) {
        return new Failure(Kind.UNAVAILABLE, cause, Duration.ZERO);
    }

    /** Returns a failure of the kind {@link Kind#THROTTLED}, with the delay that was asked for. */
    static Failure throttled(String cause, Duration delay) {
        return new Failure(Kind.THROTTLED, cause, delay);
    }

    /** Returns a failure of the kind {@link Kind#INTERRUPTED}. */
    static Failure interrupted(String cause) {
        return new Failure(Kind.INTERRUPTED, cause, Duration.ZERO);
    }

    /** A successful attempt; see {@link #ACCEPTED}. */
    record Accepted() implements SendResult {}

    /**
     * A failed attempt.
     *
     * @param delay the time before the next attempt, which the bridge limits to one hour, or zero
     *     for the backoff of the mapping
     */
    record Failure(Kind kind, String cause, Duration delay) implements SendResult {
        /** Throws a {@link NullPointerException} if the kind or the delay is {@code null}. */
        public Failure {
            Objects.requireNonNull(kind, "kind");
            Objects.requireNonNull(delay, "delay");
        }
    }
}
