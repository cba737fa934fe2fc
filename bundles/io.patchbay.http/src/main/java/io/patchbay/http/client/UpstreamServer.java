package io.patchbay.http.client;

import io.patchbay.api.http.TargetUri;

import java.net.URI;
import java.util.Locale;

/** The server of an outbound connection; the key of the connection pool. */
record UpstreamServer(boolean isTls, String host, int port) {
    /**
     * Returns the server that the URI identifies.
     *
     * @throws IllegalArgumentException if the URI has no host or an unsupported scheme
     */
    static UpstreamServer of(URI uri) {
        String scheme = String.valueOf(uri.getScheme()).toLowerCase(Locale.ROOT);
        if (uri.getHost() == null || !scheme.matches("https?")) {
            throw new IllegalArgumentException("URI must have an http or https scheme and a host");
        }
        return new UpstreamServer(
                scheme.equals("https"),
                uri.getHost().toLowerCase(Locale.ROOT),
                uri.getPort() < 0 ? TargetUri.defaultPort(scheme) : uri.getPort());
    }

    /** Returns the value of the {@code Host} header. */
    String authority() {
        return port == TargetUri.defaultPort(isTls ? "https" : "http") ? host : host + ":" + port;
    }
}
