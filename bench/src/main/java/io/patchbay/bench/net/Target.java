package io.patchbay.bench.net;

import io.patchbay.bench.wire.Format;
import io.patchbay.bench.wire.Framing;
import io.patchbay.bench.wire.RawSocketFraming;
import io.patchbay.bench.wire.WebSocketFraming;

import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Set;

/**
 * The address of the system under test: {@code rs://host:port} or {@code ws://host:port/path} for a
 * router, {@code relay://host:port} for the bare relay, or {@code mqtt://host:port} for an MQTT
 * broker. The schemes {@code rss} and {@code wss} add TLS.
 *
 * @param deflate whether a WebSocket uses permessage-deflate
 */
public record Target(
        Scheme scheme, InetSocketAddress address, String path, boolean tls, boolean deflate) {
    /** The protocol of the target. */
    public enum Scheme {
        RS,
        WS,
        RELAY,
        MQTT
    }

    /**
     * Parses a URL.
     *
     * @throws IllegalArgumentException if the URL is malformed, its scheme is unsupported or its
     *     host cannot be resolved
     */
    public static Target of(String url) {
        URI uri = URI.create(url);
        if (uri.getHost() == null || uri.getPort() < 0 || uri.getScheme() == null) {
            throw new IllegalArgumentException("expected scheme://host:port, got " + url);
        }
        InetSocketAddress address = new InetSocketAddress(uri.getHost(), uri.getPort());
        if (address.isUnresolved()) {
            throw new IllegalArgumentException("unknown host " + uri.getHost());
        }
        return new Target(
                scheme(uri),
                address,
                uri.getRawPath().isEmpty() ? "/" : uri.getRawPath(),
                Set.of("rss", "wss").contains(uri.getScheme()),
                false);
    }

    private static Scheme scheme(URI uri) {
        return switch (uri.getScheme()) {
            case "rs", "rss" -> Scheme.RS;
            case "ws", "wss" -> Scheme.WS;
            case "relay" -> Scheme.RELAY;
            case "mqtt" -> Scheme.MQTT;
            default ->
                    throw new IllegalArgumentException(
                            "expected rs, rss, ws, wss, relay or mqtt, got " + uri.getScheme());
        };
    }

    /**
     * Returns a copy that uses permessage-deflate.
     *
     * @throws IllegalArgumentException if this is not a WebSocket target
     */
    public Target withDeflate() {
        if (scheme != Scheme.WS) {
            throw new IllegalArgumentException("permessage-deflate requires ws or wss");
        }
        return new Target(scheme, address, path, tls, true);
    }

    public boolean isLoopback() {
        return address.getAddress().isLoopbackAddress();
    }

    /** Creates the framing for a new WAMP connection. */
    public Framing wampFraming(Format format) {
        return switch (scheme) {
            case RS -> new RawSocketFraming(format);
            case WS ->
                    new WebSocketFraming(
                            format,
                            address.getHostString() + ":" + address.getPort(),
                            path,
                            deflate);
            case RELAY, MQTT ->
                    throw new IllegalArgumentException(
                            "scheme "
                                    + scheme
                                    + " of target "
                                    + address
                                    + " is not a WAMP transport");
        };
    }
}
