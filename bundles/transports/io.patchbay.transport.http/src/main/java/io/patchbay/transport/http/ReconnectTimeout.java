package io.patchbay.transport.http;

import java.time.Duration;

/**
 * Decides when a client without a receive request has timed out. The timeout restarts while the
 * client is still downloading its last response. Progress is sampled twice per timeout, so the
 * client times out at most one and a half timeouts after its last progress. Not thread-safe.
 */
final class ReconnectTimeout {
    /** A client that downloads this much per timeout is still busy with its last response. */
    private static final int MIN_PROGRESS_BYTES = 32 * 1024;

    private static final int CHECKS_PER_TIMEOUT = 2;

    private final Duration checkInterval;
    private long writtenAtProgress;
    private int remainingChecks;

    ReconnectTimeout(Duration timeout) {
        this.checkInterval = timeout.dividedBy(CHECKS_PER_TIMEOUT);
    }

    /** Returns the time until the next call of {@link #check}. */
    Duration checkInterval() {
        return checkInterval;
    }

    /** Excludes the bytes written so far from the client's progress. */
    void resetProgress(long writtenBytes) {
        writtenAtProgress = writtenBytes;
    }

    /** Allows a full timeout from now. */
    void restart() {
        remainingChecks = CHECKS_PER_TIMEOUT;
    }

    /** Lets the next check fail unless the client makes progress. */
    void expireAtNextCheck() {
        remainingChecks = 1;
    }

    /**
     * Returns whether the client still has time.
     *
     * @param writtenBytes the total number of bytes written to the client
     */
    boolean check(long writtenBytes) {
        if (writtenBytes - writtenAtProgress < MIN_PROGRESS_BYTES) {
            return --remainingChecks > 0;
        }
        resetProgress(writtenBytes);
        restart();
        return true;
    }
}
