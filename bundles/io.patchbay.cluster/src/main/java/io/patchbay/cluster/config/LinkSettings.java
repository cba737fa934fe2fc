package io.patchbay.cluster.config;

import java.time.Duration;

/**
 * Limits and timeouts of inter-node connections.
 *
 * @param messageLimitBytes the maximum message size
 * @param queueLimitBytes the outbound queue size above which a channel is closed
 * @param heartbeatInterval the idle time before a ping is sent
 * @param heartbeatTimeout the time to wait for the response to a ping
 * @param resumeTimeout the longest outage after which channels resume
 * @param resumeBufferBytes the total buffer size above which a suspended channel is closed
 */
public record LinkSettings(
        int messageLimitBytes,
        long queueLimitBytes,
        Duration heartbeatInterval,
        Duration heartbeatTimeout,
        Duration resumeTimeout,
        long resumeBufferBytes) {

    public static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(5);
}
