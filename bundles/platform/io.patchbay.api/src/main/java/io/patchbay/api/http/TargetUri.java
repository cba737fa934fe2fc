package io.patchbay.api.http;

/**
 * The target URI of a request (RFC 9110 section 7.1). Behind a trusted proxy, the scheme and host
 * are those of the client's original request.
 *
 * @param scheme {@code http} or {@code https}
 * @param host the lower-case host without the port; empty if a legacy client sent none
 * @param port the port, or the scheme's default port if none was given
 * @param path the raw path, which starts with a slash
 * @param query the raw query without the question mark; empty if there is none
 * @param hasQuery whether the URI has a question mark, which it can have even if the query is empty
 */
public record TargetUri(
        String scheme, String host, int port, String path, String query, boolean hasQuery) {
    private static final int HTTP_PORT = 80;
    private static final int HTTPS_PORT = 443;

    /** Creates a URI that has a question mark only if the query is not empty. */
    public TargetUri(String scheme, String host, int port, String path, String query) {
        this(scheme, host, port, path, query, !query.isEmpty());
    }

    /** Returns the host and any non-default port, for example {@code example.com:8443}. */
    public String authority() {
        return port == defaultPort(scheme) ? host : host + ":" + port;
    }

    /** Returns the default port of a scheme. */
    public static int defaultPort(String scheme) {
        return scheme.equals("https") ? HTTPS_PORT : HTTP_PORT;
    }

    /**
     * Returns the scheme, the host and any non-default port, for example {@code
     * https://example.com:8443}.
     */
    public String origin() {
        return scheme + "://" + authority();
    }

    /** Returns the absolute URI. */
    @Override
    public String toString() {
        return origin() + path + (hasQuery ? "?" + query : "");
    }
}
