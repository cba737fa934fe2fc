package io.patchbay.api.transport;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The metadata of a connection. Immutable.
 *
 * @param transport the transport type, for example {@code websocket}
 * @param listener the name of the listener that accepted the connection
 * @param remote the peer address; not an {@link InetSocketAddress} for a Unix socket
 * @param secure whether the connection uses TLS
 * @param peerCertificates the client's certificate chain; empty if it presented none
 * @param channelBindingData the TLS channel binding data by binding type (RFC 5929, 9266)
 * @param cookies the cookies of the opening HTTP request whose names start with {@link
 *     #COOKIE_PREFIX}, by name; must be kept secret
 * @param headers the headers of the opening HTTP request, for dynamic authenticators and
 *     authorizers
 */
public record ConnectionInfo(
        String transport,
        String listener,
        SocketAddress remote,
        boolean secure,
        List<X509Certificate> peerCertificates,
        Map<String, byte[]> channelBindingData,
        Map<String, String> cookies,
        RequestHeaders headers) {
    /** The name prefix of cookies intended for the router. */
    public static final String COOKIE_PREFIX = "bondy_";

    /** The transport type of in-process sessions. */
    public static final String LOCAL = "local";

    /** Creates the metadata of a connection without request headers. */
    public ConnectionInfo(
            String transport,
            String listener,
            SocketAddress remote,
            boolean secure,
            List<X509Certificate> peerCertificates,
            Map<String, byte[]> channelBindingData,
            Map<String, String> cookies) {
        this(
                transport,
                listener,
                remote,
                secure,
                peerCertificates,
                channelBindingData,
                cookies,
                RequestHeaders.NONE);
    }

    /** Creates the metadata of a connection without cookies. */
    public ConnectionInfo(
            String transport,
            String listener,
            SocketAddress remote,
            boolean secure,
            List<X509Certificate> peerCertificates,
            Map<String, byte[]> channelBindingData) {
        this(transport, listener, remote, secure, peerCertificates, channelBindingData, Map.of());
    }

    /** Creates the metadata of a connection without cookies or channel bindings. */
    public ConnectionInfo(
            String transport,
            String listener,
            SocketAddress remote,
            boolean secure,
            List<X509Certificate> peerCertificates) {
        this(transport, listener, remote, secure, peerCertificates, Map.of());
    }

    /** Returns the TLS channel binding data of the given type, or empty if it is unavailable. */
    public Optional<byte[]> channelBinding(String type) {
        return Optional.ofNullable(channelBindingData.get(type));
    }

    /** Returns the available channel binding types. */
    public Set<String> channelBindings() {
        return channelBindingData.keySet();
    }

    /** Returns a description that omits the cookies. */
    @Override
    public String toString() {
        return transport + " " + listener + " " + remote;
    }

    /** Returns the peer's IP address, or empty for a local peer that has none. */
    public Optional<InetAddress> address() {
        return remote instanceof InetSocketAddress inet
                ? Optional.ofNullable(inet.getAddress())
                : Optional.empty();
    }
}
