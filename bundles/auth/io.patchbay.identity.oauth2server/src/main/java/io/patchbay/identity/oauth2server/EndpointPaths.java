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
 * @param resources the URLs outside the issuer's origin for which tokens may be requested
 */
record EndpointPaths(String fixedIssuer, String token, String revoke, List<String> resources) {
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
        // The endpoint usually follows the issuer's path, as in /tenant/oauth/token. RFC 8414 puts
        // the metadata before it instead: /.well-known/oauth-authorization-server/tenant.
        int endpointLength = Math.min(relative.size(), path.size());
        boolean startsWithEndpoint =
                endpoint.startsWith(LoginEndpoints.WELL_KNOWN)
                        && path.subList(0, endpointLength).equals(relative);
        List<String> base =
                startsWithEndpoint
                        ? path.subList(endpointLength, path.size())
                        : path.subList(0, path.size() - endpointLength);
        return request.target().origin()
                + base.stream().map(segment -> "/" + segment).collect(Collectors.joining());
    }

    /**
     * Checks the resource indicator of a request (RFC 8707), if it has one. The audience of every
     * token is the realm, so a foreign server that names this issuer must not be given any.
     *
     * @throws OAuthException if the resource does not belong to the realm
     */
    void checkResource(String resource, String issuer) {
        int pathStart = issuer.indexOf('/', issuer.indexOf("://") + "://".length());
        String origin = (pathStart < 0 ? issuer : issuer.substring(0, pathStart)) + "/";
        boolean hasSameOrigin = (resource + "/").regionMatches(true, 0, origin, 0, origin.length());
        if (!resource.isEmpty() && !hasSameOrigin && !resources.contains(resource)) {
            throw OAuthException.of(
                    "invalid_target",
                    "'resource' is neither at the issuer's origin nor in its setting resources");
        }
    }

    private static List<String> segments(String path) {
        return Stream.of(path.split("/")).filter(segment -> !segment.isEmpty()).toList();
    }
}
