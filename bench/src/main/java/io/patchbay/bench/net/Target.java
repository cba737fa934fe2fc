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
 * router, {@code relay://host:port} for the bare relay, {@code nats://host:port} for a NATS server,
 * or {@code mqtt://host:port} for an MQTT broker. The schemes {@code rss}, {@code wss}, {@code
 * relay+tls} and {@code nats+tls} add TLS.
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
        NATS,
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
                Set.of("rss", "wss", "relay+tls", "nats+tls").contains(uri.getScheme()),
                false);
    }

    private static Scheme scheme(URI uri) {
        return switch (uri.getScheme()) {
            case "rs", "rss" -> Scheme.RS;
            case "ws", "wss" -> Scheme.WS;
            case "relay", "relay+tls" -> Scheme.RELAY;
            case "nats", "nats+tls" -> Scheme.NATS;
            case "mqtt" -> Scheme.MQTT;
            default ->
                    throw new IllegalArgumentException(
                            "expected rs, rss, ws, wss, relay, relay+tls, nats, nats+tls or mqtt, got "
                                    + uri.getScheme());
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

    /** Returns whether the target is the bare relay or a NATS server. */
    public boolean isBaseline() {
        return scheme == Scheme.RELAY || scheme == Scheme.NATS;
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
            case RELAY, NATS, MQTT ->
                    throw new IllegalArgumentException(
                            "scheme "
                                    + scheme
                                    + " of target "
                                    + address
                                    + " is not a WAMP transport");
        };
    }
}
