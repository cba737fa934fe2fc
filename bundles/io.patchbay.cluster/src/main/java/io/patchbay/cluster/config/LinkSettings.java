package io.patchbay.cluster.config;

import java.time.Duration;

/**
 * Limits and timeouts of inter-node connections.
 *
 * @param messageLimitBytes the maximum message size
 * @param queueLimitBytes the outbound queue size above which a connection is closed
 * @param heartbeatInterval the idle time before a ping is sent
 * @param heartbeatTimeout the time to wait for the response to a ping
 */
public record LinkSettings(
        int messageLimitBytes,
        long queueLimitBytes,
        Duration heartbeatInterval,
        Duration heartbeatTimeout) {

    public static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(5);

    /**
     * Multiplier for the heartbeat times of protocol channels. The control connection detects node
     * failures sooner and closes them.
     */
    public static final int CHANNEL_HEARTBEAT_FACTOR = 10;
}
