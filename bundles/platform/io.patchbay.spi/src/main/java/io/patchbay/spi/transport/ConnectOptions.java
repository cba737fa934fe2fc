package io.patchbay.spi.transport;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The address, TLS settings and limits of an outbound connection to another router.
 *
 * @param host the host name or IP address
 * @param tls the TLS settings, or empty for plaintext
 * @param timeout the time allowed for the transport handshake
 * @param messageLimitBytes the maximum inbound message size, a power of two
 * @param pingInterval the idle time after which a ping is sent, or zero to disable pings
 * @param pingTimeout the time allowed for a response to a ping
 */
public record ConnectOptions(
        String host,
        int port,
        Optional<Tls> tls,
        Duration timeout,
        int messageLimitBytes,
        Duration pingInterval,
        Duration pingTimeout) {

    /**
     * The TLS settings that only relays have.
     *
     * @param verifyPeer whether to verify the server's certificate and host name
     * @param versions the enabled TLS versions, by their JSSE names
     */
    public record Tls(boolean verifyPeer, List<String> versions) {}

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
