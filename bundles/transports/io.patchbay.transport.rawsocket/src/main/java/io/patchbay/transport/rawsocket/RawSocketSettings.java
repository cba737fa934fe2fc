package io.patchbay.transport.rawsocket;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.spi.transport.ConnectOptions;

import java.time.Duration;

/** The limits and timeouts of RawSocket connections. */
record RawSocketSettings(
        @Setting(key = "message.limit", byDefault = "16MiB", min = "512B", max = "16MiB")
                @Description(
                        "Maximum size of an inbound message, a power of two. It is announced in"
                                + " the handshake.")
                int messageLimitBytes,
        @Setting(key = "handshake.timeout", byDefault = "5s", min = "1ms")
                @Description("Timeout for the RawSocket handshake.")
                Duration handshakeTimeout,
        @Setting(key = "frame.timeout", byDefault = "1m", min = "1ms")
                @Description(
                        "Timeout for receiving a complete message. An authenticated client may"
                                + " continue while it sends 16 KiB per timeout.")
                Duration frameTimeout,
        @Setting(key = "ping.interval", byDefault = "0")
                @Description("Idle time before a ping is sent. 0 disables pings.")
                Duration pingInterval,
        @Setting(key = "ping.timeout", byDefault = "10s", min = "1ms")
                @Description(
                        "Time to wait for the response to a ping before the connection is closed.")
                Duration pingTimeout) {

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
}
