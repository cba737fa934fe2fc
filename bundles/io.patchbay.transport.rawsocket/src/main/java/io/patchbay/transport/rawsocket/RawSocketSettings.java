package io.patchbay.transport.rawsocket;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.transport.ConnectOptions;
import io.patchbay.net.ListenerSettings;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * The validated RawSocket configuration.
 *
 * @param messageLimitBytes the maximum inbound message size, a power of two
 * @param pingInterval the idle time before a PING is sent; zero disables pings
 */
record RawSocketSettings(
        ListenerSettings listener,
        int messageLimitBytes,
        Duration handshakeTimeout,
        Duration frameTimeout,
        Duration pingInterval,
        Duration pingTimeout) {

    private static final int DAY_MS = 86_400_000;
    private static final ListenerSettings NO_LISTENER =
            new ListenerSettings(
                    "client",
                    "client",
                    "",
                    OptionalInt.empty(),
                    Optional.empty(),
                    Set.of(),
                    0,
                    0,
                    Optional.empty());

    /**
     * Parses and validates the settings.
     *
     * @throws ConfigException if a value is invalid
     */
    static RawSocketSettings of(String name, ConfigReader settings) {
        return new RawSocketSettings(
                ListenerSettings.of(name, settings),
                messageLimit(settings),
                millis(settings, "handshake.timeout.ms", 1),
                millis(settings, "frame.timeout.ms", 1),
                millis(settings, "ping.interval.ms", 0),
                millis(settings, "ping.timeout.ms", 1));
    }

    /** Returns the settings for an outbound connection. */
    static RawSocketSettings of(ConnectOptions destination) {
        return new RawSocketSettings(
                NO_LISTENER,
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

    private static Duration millis(ConfigReader settings, String key, int min) {
        return Duration.ofMillis(settings.getInt(key, min, DAY_MS));
    }
}
