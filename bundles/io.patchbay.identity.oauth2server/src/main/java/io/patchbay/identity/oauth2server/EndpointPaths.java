package io.patchbay.identity.oauth2server;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.LoginEndpoints;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The paths of the endpoints, relative to the issuer.
 *
 * @param fixedIssuer the configured issuer. If empty, the issuer is the URL of the base path as the
 *     client addressed it, which matches the URL from which the client fetched the metadata
 */
record EndpointPaths(String fixedIssuer, String token, String revoke) {
    static final String AUTHORIZE = "/oauth/authorize";
    static final String INTROSPECT = "/oauth/introspect";
    static final String JWKS = "/oauth/jwks";
    static final String METADATA = "/.well-known/oauth-authorization-server";

    /** The path at which OpenID Connect libraries look for the metadata (RFC 8414, section 5). */
    static final String OPENID_METADATA = "/.well-known/openid-configuration";

    /** Returns the issuer for a request to the endpoint with the given relative path. */
    String issuer(HttpRequest request, String endpoint) {
        if (!fixedIssuer.isEmpty()) {
            return fixedIssuer;
        }
        List<String> path = segments(request.target().path());
        List<String> relative = segments(endpoint);
        int baseLength = Math.max(0, path.size() - relative.size());
        boolean isPrefix =
                endpoint.startsWith(LoginEndpoints.WELL_KNOWN)
                        && path.subList(0, path.size() - baseLength).equals(relative);
        List<String> base =
                isPrefix ? path.subList(relative.size(), path.size()) : path.subList(0, baseLength);
        return request.target().origin()
                + base.stream().map(segment -> "/" + segment).collect(Collectors.joining());
    }

    private static List<String> segments(String path) {
        return Stream.of(path.split("/")).filter(segment -> !segment.isEmpty()).toList();
    }
}
