package io.patchbay.transport.rawsocket;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.transport.ConnectOptions;

import java.time.Duration;

/**
 * The validated limits and timeouts of RawSocket connections.
 *
 * @param messageLimitBytes the maximum inbound message size, a power of two
 * @param pingInterval the idle time before a PING is sent; zero disables pings
 */
record RawSocketSettings(
        int messageLimitBytes,
        Duration handshakeTimeout,
        Duration frameTimeout,
        Duration pingInterval,
        Duration pingTimeout) {

    /**
     * Parses and validates the settings.
     *
     * @throws ConfigException if a value is invalid
     */
    static RawSocketSettings of(ConfigReader settings) {
        return new RawSocketSettings(
                messageLimit(settings),
                settings.getMillis("handshake.timeout.ms", 1),
                settings.getMillis("frame.timeout.ms", 1),
                settings.getMillis("ping.interval.ms", 0),
                settings.getMillis("ping.timeout.ms", 1));
    }

    /** Returns the settings for an outbound connection. */
    static RawSocketSettings of(ConnectOptions destination) {
        return new RawSocketSettings(
                destination.messageLimitBytes(),
                destination.timeout(),
                Duration.ofMinutes(1),
                destination.pingInterval(),
                destination.pingTimeout());
    }

    /** Returns the handshake encoding n of the message limit, which is 2^(9 + n) bytes. */
    int lengthNibble() {
        return Integer.numberOfTrailingZeros(messageLimitBytes / RawSocketFrameHeader.MIN_LENGTH);
    }

    private static int messageLimit(ConfigReader settings) {
        String key = "message.limit.bytes";
        int bytes =
                settings.getInt(
                        key, RawSocketFrameHeader.MIN_LENGTH, RawSocketFrameHeader.MAX_LENGTH);
        if (Integer.bitCount(bytes) != 1) {
            throw settings.invalid(key, "a power of two from 512 to 16777216");
        }
        return bytes;
    }
}
