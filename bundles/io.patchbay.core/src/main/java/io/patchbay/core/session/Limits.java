package io.patchbay.core.session;

import java.time.Duration;

/**
 * The bounds within which the router serves a session.
 *
 * @param hello how long a connection may take from its first byte to WELCOME
 * @param goodbye how long the router waits for a client's GOODBYE
 * @param outboundBytes how much may always be queued for a client, besides its largest message
 * @param slow how long a client may stay over that without reading before its session ends
 * @param pendingCalls how many calls a caller may have open, and how many a callee
 * @param callTimeoutMillis after what time a call ends whose caller says nothing about it; 0 for
 *     never
 * @param longestCallMillis after what time any call ends; 0 for never
 * @param subscriptions how many a session may hold
 * @param registrations how many a session may hold
 * @param sessions how many connections the router takes
 * @param sequentialIds whether request ids must be sequential, as the specification says
 */
public record Limits(
        Duration hello,
        Duration goodbye,
        int outboundBytes,
        Duration slow,
        int pendingCalls,
        int callTimeoutMillis,
        int longestCallMillis,
        int subscriptions,
        int registrations,
        int sessions,
        boolean sequentialIds) {

    /**
     * After what time a call ends, in milliseconds; 0 for never.
     *
     * @param asked what the caller asks for; negative if nothing
     */
    public long timeoutMillis(long asked) {
        long timeout = asked < 0 ? callTimeoutMillis : asked;
        boolean isTooLong = timeout == 0 || timeout > longestCallMillis;
        return longestCallMillis > 0 && isTooLong ? longestCallMillis : timeout;
    }

    /**
     * Whether the {@link #timeoutMillis} of a call holds whatever its callee thinks of it.
     *
     * @param asked what the caller asks for; negative if nothing
     */
    public boolean areInForce(long asked) {
        return longestCallMillis > 0 || (callTimeoutMillis > 0 && asked < 0);
    }

    /**
     * The same where another amount may wait for the other side.
     *
     * @param bytes as {@link #outboundBytes}
     */
    public Limits withOutbound(int bytes) {
        return new Limits(
                hello,
                goodbye,
                bytes,
                slow,
                pendingCalls,
                callTimeoutMillis,
                longestCallMillis,
                subscriptions,
                registrations,
                sessions,
                sequentialIds);
    }

    /** From here on whoever sends to a client is slowed down. */
    public long throttleBytes() {
        return outboundBytes / 4;
    }
}
