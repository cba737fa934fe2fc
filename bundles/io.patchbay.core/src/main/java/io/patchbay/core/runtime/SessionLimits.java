package io.patchbay.core.runtime;

import java.time.Duration;

/**
 * The bounds within which the router serves a session.
 *
 * @param helloTimeout how long a connection may take from its first byte to WELCOME
 * @param goodbyeTimeout how long the router waits for a client's GOODBYE
 * @param outboundBytes how much may always be queued for a client, besides its largest message
 * @param slowConsumerTimeout how long a client may stay over that without reading before its
 *     session ends
 * @param maxPendingCalls how many calls a caller may have open, and how many a callee
 * @param callTimeoutMillis after what time a call ends whose caller says nothing about it; 0 for
 *     never
 * @param maxCallTimeoutMillis after what time any call ends; 0 for never
 * @param maxSubscriptions how many a session may hold
 * @param maxRegistrations how many a session may hold
 * @param maxConnections how many connections the router takes
 * @param sequentialIds whether request ids must be sequential, as the specification says
 */
public record SessionLimits(
        Duration helloTimeout,
        Duration goodbyeTimeout,
        int outboundBytes,
        Duration slowConsumerTimeout,
        int maxPendingCalls,
        int callTimeoutMillis,
        int maxCallTimeoutMillis,
        int maxSubscriptions,
        int maxRegistrations,
        int maxConnections,
        boolean sequentialIds) {

    /**
     * Returns the effective call timeout, or 0 for none.
     *
     * @param requested the caller's timeout, or negative if unspecified
     */
    public long timeoutMillis(long requested) {
        long timeout = requested < 0 ? callTimeoutMillis : requested;
        boolean isTooLong = timeout == 0 || timeout > maxCallTimeoutMillis;
        return maxCallTimeoutMillis > 0 && isTooLong ? maxCallTimeoutMillis : timeout;
    }

    /**
     * Returns whether the router enforces {@link #timeoutMillis} even if the timeout is forwarded
     * to the callee.
     *
     * @param requested the caller's timeout, or negative if unspecified
     */
    public boolean enforcesTimeout(long requested) {
        return maxCallTimeoutMillis > 0 || (callTimeoutMillis > 0 && requested < 0);
    }

    /** Returns a copy with a different {@link #outboundBytes} limit. */
    public SessionLimits withOutboundBytes(int bytes) {
        return new SessionLimits(
                helloTimeout,
                goodbyeTimeout,
                bytes,
                slowConsumerTimeout,
                maxPendingCalls,
                callTimeoutMillis,
                maxCallTimeoutMillis,
                maxSubscriptions,
                maxRegistrations,
                maxConnections,
                sequentialIds);
    }

    /** Returns the number of pending bytes above which back-pressure is applied to senders. */
    public long throttleBytes() {
        return outboundBytes / 4;
    }
}
