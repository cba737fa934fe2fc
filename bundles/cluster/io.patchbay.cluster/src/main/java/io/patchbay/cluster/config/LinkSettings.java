package io.patchbay.cluster.config;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;

import java.time.Duration;

/** Limits and timeouts of inter-node connections. They are fixed while links are open. */
public record LinkSettings(
        @Setting(
                        key = "message.limit",
                        byDefault = "32MiB",
                        min = "64KiB",
                        max = "256MiB",
                        restart = true)
                @Description(
                        "Maximum size of a message between nodes. Records larger than half of it"
                                + " are not replicated.")
                int messageLimitBytes,
        @Setting(key = "queue.limit", byDefault = "512MiB", min = "64KiB", restart = true)
                @Description(
                        "Maximum size of the outbound queue of one channel. The channel is closed"
                                + " when it is exceeded, or when the queues of all channels exceed the node's memory budget.")
                long queueLimitBytes,
        @Setting(key = "heartbeat.interval", byDefault = "1s", min = "1ms", restart = true)
                @Description("Idle time before a connection to another node is probed.")
                Duration heartbeatInterval,
        @Setting(key = "heartbeat.timeout", byDefault = "2500ms", min = "1ms", restart = true)
                @Description(
                        "Time without a response to the probe before the connection is closed.")
                Duration heartbeatTimeout,
        @Setting(key = "resume.timeout", byDefault = "10s", max = "10m", restart = true)
                @Description(
                        "Longest outage that loses no events. Use the same value on all nodes.")
                Duration resumeTimeout,
        @Setting(key = "resume.buffer.limit", byDefault = "64MiB", restart = true)
                @Description("Total size of the events that are buffered for unreachable nodes.")
                long resumeBufferBytes) {

    public static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(5);
}
