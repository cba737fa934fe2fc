package io.patchbay.core.runtime;

import java.time.Duration;

/**
 * The limits that the router applies to sessions.
 *
 * @param helloTimeout the handshake timeout, from the first byte to WELCOME
 * @param goodbyeTimeout the timeout for the client's GOODBYE
 * @param outboundBytes the outbound queue capacity per client, excluding its largest message
 * @param slowConsumerTimeout the time a client may exceed that capacity without reading before its
 *     session is closed
 * @param maxPendingCalls the maximum number of pending calls per caller and per callee
 * @param callTimeoutMillis the timeout for calls that do not specify one; 0 disables it
 * @param maxCallTimeoutMillis the upper limit for the duration of any call; 0 disables it
 * @param maxSubscriptions the maximum number of subscriptions per session
 * @param maxRegistrations the maximum number of registrations per session
 * @param maxConnections the maximum number of connections to the router
 * @param sequentialIds whether request IDs must be sequential, as the specification requires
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
