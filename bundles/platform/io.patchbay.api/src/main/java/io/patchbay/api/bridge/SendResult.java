package io.patchbay.api.bridge;

import java.time.Duration;
import java.util.Objects;

/**
 * The result of one attempt to send a record. The {@linkplain Kind kind} of a failure determines
 * whether the bridge retries the record; see {@code docs/reference/bridge-failures.md}.
 *
 * <p>Causes are shown to operators. They should name the topic or partition concerned, and must not
 * contain secrets or payload data.
 */
public sealed interface SendResult {
    /** The broker has durably accepted the record. */
    SendResult ACCEPTED = new Accepted();

    /** What the bridge does after a failure. */
    enum Kind {
        /** The record's content is not acceptable. It becomes a dead letter at once. */
        INVALID,

        /**
         * The broker, or the part of it that the record needs, is out of service or refuses the
         * link's login. The record is retried without a limit.
         */
        UNAVAILABLE,

        /** Any other error. The record is retried until the mapping's {@code retry.timeout}. */
        FAILED,

        /**
         * The attempt was given up because of another record, which may belong to another mapping.
         * The bridge repeats it at once, and neither counts nor reports it unless that keeps
         * happening. After {@link Sink#requireAtMostOnce}, the record must not have been processed.
         */
        INTERRUPTED
    }

    /** What the sender knows about the effect of a failed attempt. */
    enum Effect {
        /** The broker has not processed the record, so an at-most-once mapping may repeat it. */
        NONE,

        /** The broker may have processed the record. */
        UNKNOWN,

        /** Like {@link #UNKNOWN}. The bridge also lowers its concurrency if that may help. */
        TIMED_OUT
    }

    /** Reports {@link Kind#INVALID} content, such as a record that is too large. */
    static Failure invalid(String cause) {
        return new Failure(Kind.INVALID, Effect.NONE, cause, Duration.ZERO);
    }

    /** Reports that the broker is {@link Kind#UNAVAILABLE}. It may have processed the record. */
    static Failure unavailable(String cause) {
        return new Failure(Kind.UNAVAILABLE, Effect.UNKNOWN, cause, Duration.ZERO);
    }

    /** Like {@link #unavailable}, if the broker has not processed the record. */
    static Failure throttled(String cause, Duration delay) {
        return new Failure(Kind.UNAVAILABLE, Effect.NONE, cause, delay);
    }

    /** Reports that the attempt has {@link Kind#FAILED}, which is the choice when in doubt. */
    static Failure failed(String cause) {
        return new Failure(Kind.FAILED, Effect.UNKNOWN, cause, Duration.ZERO);
    }

    /**
     * Like {@link #failed}, if the broker has not processed the record, for example because its
     * topic is missing or forbidden.
     */
    static Failure refused(String cause) {
        return new Failure(Kind.FAILED, Effect.NONE, cause, Duration.ZERO);
    }

    /** Like {@link #failed}, if the answer has not arrived in time. */
    static Failure timedOut(String cause) {
        return new Failure(Kind.FAILED, Effect.TIMED_OUT, cause, Duration.ZERO);
    }

    /** Reports that the attempt was {@link Kind#INTERRUPTED}. */
    static Failure interrupted(String cause) {
        return new Failure(Kind.INTERRUPTED, Effect.NONE, cause, Duration.ZERO);
    }

    /** A successful attempt; see {@link #ACCEPTED}. */
    record Accepted() implements SendResult {}

    /**
     * A failed attempt.
     *
     * @param delay the time before the next attempt, which the bridge limits to one hour, or zero
     *     for the backoff of the mapping
     */
    record Failure(Kind kind, Effect effect, String cause, Duration delay) implements SendResult {
        /** Throws a {@link NullPointerException} if the kind, effect or delay is {@code null}. */
        public Failure {
            Objects.requireNonNull(kind, "kind");
            Objects.requireNonNull(effect, "effect");
            Objects.requireNonNull(delay, "delay");
        }

        /** Returns whether this failure is {@link SendResult#refused}. */
        public boolean isRefused() {
            return kind == Kind.FAILED && effect == Effect.NONE;
        }

        /** Returns a copy with another cause. */
        public Failure withCause(String newCause) {
            return new Failure(kind, effect, newCause, delay);
        }
    }
}
