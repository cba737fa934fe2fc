package io.patchbay.bridge.mqtt;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The address of a broker: an {@code mqtt}, {@code mqtts}, {@code ws} or {@code wss} URI. */
record MqttEndpoint(URI uri) {
    private static final int MAX_PORT = 65_535;
    private static final Map<String, Integer> DEFAULT_PORTS =
            Map.of("mqtt", 1883, "mqtts", 8883, "ws", 80, "wss", 443);

    /**
     * Parses a URI or {@code host:port}.
     *
     * @param usesTls whether an address without a scheme uses TLS
     * @return empty if the address is invalid
     */
    static Optional<MqttEndpoint> parse(String address, boolean usesTls) {
        boolean hasScheme = address.contains("://");
        try {
            var uri = new URI(hasScheme ? address : (usesTls ? "mqtts://" : "mqtt://") + address);
            var endpoint = new MqttEndpoint(uri);
            boolean isValid =
                    DEFAULT_PORTS.containsKey(endpoint.scheme())
                            && uri.getHost() != null
                            && (uri.getPort() == -1 ? hasScheme : uri.getPort() > 0)
                            && uri.getPort() <= MAX_PORT
                            && uri.getRawUserInfo() == null
                            && uri.getRawFragment() == null
                            && (endpoint.isWebSocket()
                                    || (uri.getRawPath().isEmpty() && uri.getRawQuery() == null));
            return isValid ? Optional.of(endpoint) : Optional.empty();
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }

    private String scheme() {
        return String.valueOf(uri.getScheme()).toLowerCase(Locale.ROOT);
    }

    boolean isWebSocket() {
        return scheme().startsWith("ws");
    }

    boolean isSecure() {
        return scheme().equals("mqtts") || scheme().equals("wss");
    }

    int port() {
        return uri.getPort() == -1 ? DEFAULT_PORTS.getOrDefault(scheme(), 0) : uri.getPort();
    }

    /** Returns the host and port in one spelling, without resolving the host. */
    String normalizedAddress() {
        String host = String.valueOf(uri.getHost()).toLowerCase(Locale.ROOT);
        return (host.equals("127.0.0.1") || host.equals("[::1]") ? "localhost" : host)
                + ":"
                + port();
    }

    /** Omits the path and query, which may contain a token. */
    @Override
    public String toString() {
        return scheme() + "://" + uri.getHost() + ":" + port();
    }
}
