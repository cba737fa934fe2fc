package io.patchbay.jwt;

import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;

/** The metadata of an issuer (OpenID Connect Discovery 1.0, section 3). Immutable. */
public final class IssuerMetadata {
    private final String issuer;
    private final boolean allowHttp;
    private final Map<String, Object> document;

    IssuerMetadata(String issuer, boolean allowHttp, Map<String, Object> document) {
        if (!issuer.equals(document.get("issuer"))) {
            throw new IssuerException("the metadata of " + issuer + " names a different issuer");
        }
        this.issuer = issuer;
        this.allowHttp = allowHttp;
        this.document = document;
    }

    /** Returns whether the metadata has a field with the given name. */
    public boolean has(String name) {
        return document.get(name) != null;
    }

    /** Returns whether a field is an array that contains the value. */
    public boolean lists(String name, String value) {
        return document.get(name) instanceof List<?> values && values.contains(value);
    }

    /**
     * Returns the URL in a field such as {@code token_endpoint}.
     *
     * @throws IssuerException if it is missing, is not {@linkplain #isAllowedUrl allowed}, or uses
     *     http although the issuer URL does not
     */
    public URI endpoint(String name) {
        if (document.get(name) instanceof String url
                && isAllowedUrl(url, allowHttp)
                && (url.startsWith("https:") || issuer.startsWith("http:"))) {
            return URI.create(url);
        }
        throw new IssuerException(
                "'%s' in the metadata of %s is missing, malformed or insecure"
                        .formatted(name, issuer));
    }

    /**
     * Returns whether a URL uses https, or http with a loopback host.
     *
     * @param allowHttp whether to allow http with any host
     */
    public static boolean isAllowedUrl(String url, boolean allowHttp) {
        try {
            String host = new URI(url).getHost();
            return host != null
                    && (url.startsWith("https:")
                            || (url.startsWith("http:") && (allowHttp || isLoopback(host))));
        } catch (URISyntaxException | UnknownHostException e) {
            return false;
        }
    }

    /** Accepts only {@code localhost} and literal addresses, because DNS results may change. */
    private static boolean isLoopback(String host) throws UnknownHostException {
        return host.equals("localhost")
                || (host.matches("[0-9.]+|\\[[0-9a-fA-F:]+]")
                        && InetAddress.getByName(host).isLoopbackAddress());
    }
}
