package io.patchbay.gateway.rest;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.gateway.rest.spec.SecurityScheme;
import io.patchbay.http.spi.HttpCredentials;
import io.patchbay.support.crypto.RandomSecrets;
import io.patchbay.support.log.SecurityEventLog;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * The credentials extracted from a request according to the security scheme of its operation.
 *
 * @param connection the connection details, including cookies for the {@code oidc} scheme
 */
record RequestCredentials(HttpCredentials credentials, ConnectionInfo connection) {
    static final Set<String> SAFE_METHODS = Set.of("GET", "HEAD", "OPTIONS");

    /** Logs the requests that the gateway rejects without asking the realm. */
    static final SecurityEventLog SECURITY_LOG = new SecurityEventLog();

    /**
     * @throws GatewayException if credentials are missing or the CSRF check fails
     */
    static RequestCredentials of(Uri realm, SecurityScheme security, HttpRequest request) {
        ConnectionInfo connection = request.connection();
        Optional<HttpCredentials> credentials =
                switch (security.type()) {
                    case "basic" -> HttpCredentials.basic(request);
                    case "oauth2", "ticket" -> HttpCredentials.bearer(request);
                    case "api_key" -> apiKey(security, request);
                    case "tls" -> HttpCredentials.certificate(request);
                    case "oidc" -> cookie(realm, request);
                    default -> Optional.of(HttpCredentials.ANONYMOUS);
                };
        String header = security.type().equals("api_key") ? security.header() : "authorization";
        if (credentials.isEmpty() && request.headers().containsKey(header)) {
            SECURITY_LOG.malformedCredentials(realm, connection);
        }
        return new RequestCredentials(
                credentials.orElseThrow(() -> unauthorized(realm, security)),
                connectionOf(security, request));
    }

    static GatewayException unauthorized(Uri realm, SecurityScheme security) {
        String scheme = security.type().equals("basic") ? "Basic" : "Bearer";
        return GatewayException.unauthorized(
                scheme + " realm=\"" + realm.toString().replace("\"", "") + "\"",
                "wamp.error.authentication_failed",
                security.type().equals("none")
                        ? "this operation has no security scheme, but its realm does not admit this client anonymously; add a scheme to the API, or a source for anonymous to the realm"
                        : "valid credentials of type " + security.type() + " are required");
    }

    /** Extracts an API key, which is a long-lived, revocable ticket of the realm. */
    private static Optional<HttpCredentials> apiKey(SecurityScheme security, HttpRequest request) {
        List<String> values = request.header(security.header());
        if (values.size() != 1) {
            return Optional.empty();
        }
        String value = values.getFirst().strip();
        return HttpCredentials.token(value.substring(value.lastIndexOf(' ') + 1));
    }

    /**
     * Extracts cookie credentials. Unsafe methods require a double-submit CSRF token: another site
     * can make the browser send the cookie, but cannot read it.
     */
    private static Optional<HttpCredentials> cookie(Uri realm, HttpRequest request) {
        String expected = request.cookies().getOrDefault(cookie("csrf", realm), "");
        String actual = String.join(",", request.header("x-csrf-token"));
        boolean isMatch = RandomSecrets.matches(expected, actual);
        if (!isMatch && !SAFE_METHODS.contains(request.method())) {
            throw new GatewayException(
                    403,
                    "csrf_validation_failed",
                    "x-csrf-token header does not match the CSRF cookie");
        }
        return request.cookies().containsKey(cookie("ticket", realm))
                ? Optional.of(new HttpCredentials(Dict.of("authmethods", List.of("cookie")), ""))
                : Optional.empty();
    }

    private static String cookie(String kind, Uri realm) {
        return ConnectionInfo.COOKIE_PREFIX
                + kind
                + "_"
                + realm.toString().toLowerCase(Locale.ROOT);
    }

    private static ConnectionInfo connectionOf(SecurityScheme security, HttpRequest request) {
        ConnectionInfo original = request.connection();
        boolean usesCookies = security.type().equals("oidc");
        if (!usesCookies && security.listenerSuffix().isEmpty()) {
            return original;
        }
        var cookies = new HashMap<>(usesCookies ? request.cookies() : original.cookies());
        cookies.keySet().removeIf(name -> !name.startsWith(ConnectionInfo.COOKIE_PREFIX));
        return new ConnectionInfo(
                original.transport(),
                original.listener() + security.listenerSuffix(),
                original.remote(),
                original.secure(),
                original.peerCertificates(),
                original.channelBindingData(),
                cookies);
    }
}
