package io.patchbay.api.bridge;

import java.time.Duration;

/**
 * The result of sending a record to a broker. Causes are shown to operators and must not contain
 * secrets or payload data.
 */
public sealed interface SendResult {
    /** The broker has durably accepted the record. */
    SendResult ACCEPTED = new Accepted();

    /**
     * Returns a retriable failure, for example because the broker is unreachable, busy or full. The
     * bridge retries with backoff, up to the {@code retry.limit} and {@code queue.max_age} of the
     * mapping.
     */
    static SendResult retry(String cause) {
        return new Retry(cause);
    }

    /**
     * Returns a permanent failure, for example an oversized record, an unknown topic or a missing
     * permission. The record goes to the dead-letter queue, where an operator can inspect and
     * resend it.
     */
    static SendResult rejected(String cause) {
        return new Rejected(cause);
    }

    /**
     * Returns a request to send the record again after a delay of at most one hour, because the
     * broker has asked for a pause. The broker must not have processed the record. It stays queued
     * regardless of the mapping's retry limit and delivery guarantee.
     */
    static SendResult throttled(String cause, Duration delay) {
        return new Paused(cause, delay, false);
    }

    /**
     * Like {@link #throttled}, for a destination that refuses all records until an operator acts,
     * for example because a credential has expired. The node reports that as a problem.
     */
    static SendResult blocked(String cause, Duration delay) {
        return new Paused(cause, delay, true);
    }

    /** A successful send; see {@link #ACCEPTED}. */
    record Accepted() implements SendResult {}

    /** A retriable failure; see {@link #retry}. */
    record Retry(String cause) implements SendResult {}

    /** A postponed send; see {@link #throttled} and {@link #blocked}. */
    record Paused(String cause, Duration delay, boolean needsOperator) implements SendResult {}

    /** A permanent failure; see {@link #rejected}. */
    record Rejected(String cause) implements SendResult {}
}
