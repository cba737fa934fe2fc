package io.patchbay.api.transport;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The address, TLS settings and limits of an outbound connection to another router.
 *
 * @param host the host name or IP address
 * @param tls the TLS settings, or empty for plaintext
 * @param timeout the total time allowed for connecting and the transport handshake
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
     * Client-side TLS settings.
     *
     * @param trustedCertificates a PEM file of trusted CA certificates, or empty for the JVM's
     *     trust store
     * @param certificate the PEM file of the client certificate, if any
     * @param key the PEM file of the client certificate's private key
     * @param verifyPeer whether to verify the server's certificate and host name
     * @param versions the enabled TLS versions, by their JSSE names
     */
    public record Tls(
            Optional<Path> trustedCertificates,
            Optional<Path> certificate,
            Optional<Path> key,
            boolean verifyPeer,
            List<String> versions) {}

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
