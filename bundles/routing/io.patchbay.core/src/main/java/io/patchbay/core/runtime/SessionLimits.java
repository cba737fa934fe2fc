package io.patchbay.core.runtime;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;

import java.time.Duration;

/** The limits that the router applies to sessions. They are settings of the core. */
public record SessionLimits(
        @Setting(key = "hello.timeout", byDefault = "10s", min = "1ms")
                @Description(
                        "Handshake timeout, from the first byte to WELCOME. Also the time"
                                + " for which sessions stay open after the security bundle stops.")
                Duration helloTimeout,
        @Setting(key = "goodbye.timeout", byDefault = "2s", min = "1ms")
                @Description("Time to wait for the client's reply to GOODBYE.")
                Duration goodbyeTimeout,
        @Setting(key = "outbound.limit", byDefault = "4MiB", min = "4KiB")
                @Description(
                        "Outbound queue capacity per client, excluding its largest message."
                                + " Applies while the memory budget has room.")
                int outboundBytes,
        @Setting(key = "slow.consumer.timeout", byDefault = "10s", min = "1ms")
                @Description(
                        "Time after which a client that is above the outbound limit and"
                                + " reads nothing is disconnected.")
                Duration slowConsumerTimeout,
        @Setting(key = "calls.pending.max", byDefault = "100000", min = "1")
                @Description(
                        "Maximum number of pending calls, and of pending invocations, per"
                                + " session.")
                int maxPendingCalls,
        @Setting(key = "call.timeout", byDefault = "0")
                @Description("Timeout for calls without a `timeout` option. 0 means no timeout.")
                Duration callTimeout,
        @Setting(key = "call.timeout.max", byDefault = "0")
                @Description(
                        "Upper limit for the timeout of all calls, including those without"
                                + " one. 0 means no limit.")
                Duration maxCallTimeout,
        @Setting(key = "subscriptions.max", byDefault = "200000", min = "1")
                @Description("Maximum number of subscriptions per session.")
                int maxSubscriptions,
        @Setting(key = "registrations.max", byDefault = "200000", min = "1")
                @Description("Maximum number of registrations per session.")
                int maxRegistrations,
        @Setting(key = "connections.max", byDefault = "0")
                @Description(
                        "Maximum number of client connections over all transports. 0 leaves the"
                                + " limit to the memory budget.")
                int maxConnections,
        @Setting(key = "request.ids", byDefault = "loose")
                @Description(
                        "`loose` accepts any valid request ID that is not in use. `strict`"
                                + " requires sequential IDs, as the specification does.")
                RequestIds requestIds) {

    /** Which request IDs a client may use. */
    public enum RequestIds {
        STRICT,
        LOOSE
    }

    /** Returns whether request IDs must be sequential, as the specification requires. */
    public boolean sequentialIds() {
        return requestIds == RequestIds.STRICT;
    }

    /**
     * Returns the effective call timeout, or 0 for none.
     *
     * @param requested the caller's timeout, or negative if unspecified
     */
    public long timeoutMillis(long requested) {
        long timeout = requested < 0 ? callTimeout.toMillis() : requested;
        long max = maxCallTimeout.toMillis();
        boolean isTooLong = timeout == 0 || timeout > max;
        return max > 0 && isTooLong ? max : timeout;
    }

    /**
     * Returns whether the router enforces {@link #timeoutMillis} even if the timeout is forwarded
     * to the callee.
     *
     * @param requested the caller's timeout, or negative if unspecified
     */
    public boolean enforcesTimeout(long requested) {
        return maxCallTimeout.toMillis() > 0 || (callTimeout.toMillis() > 0 && requested < 0);
    }

    /** Returns a copy with a different {@link #outboundBytes} limit. */
    public SessionLimits withOutboundBytes(int bytes) {
        return new SessionLimits(
                helloTimeout,
                goodbyeTimeout,
                bytes,
                slowConsumerTimeout,
                maxPendingCalls,
                callTimeout,
                maxCallTimeout,
                maxSubscriptions,
                maxRegistrations,
                maxConnections,
                requestIds);
    }

    /** Returns the number of pending bytes above which back-pressure is applied to senders. */
    public long throttleBytes() {
        return outboundBytes / 4;
    }
}
