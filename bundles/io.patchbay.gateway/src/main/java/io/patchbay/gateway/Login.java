package io.patchbay.gateway;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.gateway.spec.Security;
import io.patchbay.http.Credentials;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Who a request comes from, by the security of its path.
 *
 * @param connection how it came, with its cookies
 */
record Login(Credentials credentials, ConnectionInfo connection) {
    private static final Set<String> READING = Set.of("GET", "HEAD", "OPTIONS");

    /**
     * @throws Problem if it does not say who it comes from
     */
    static Login of(Uri realm, Security security, HttpRequest request) {
        ConnectionInfo connection = request.connection();
        Optional<Credentials> credentials =
                switch (security.type()) {
                    case "basic" -> Credentials.basic(request);
                    case "oauth2", "ticket" -> Credentials.bearer(request);
                    case "api_key" -> key(security, request);
                    case "tls" -> Credentials.certificate(request);
                    case "oidc" -> cookie(realm, request);
                    default -> Optional.of(Credentials.ANONYMOUS);
                };
        return new Login(
                credentials.orElseThrow(() -> missing(realm, security)),
                security.type().equals("oidc") ? withCookies(request) : connection);
    }

    /** Returns whether requests have to authenticate. */
    static boolean isRequired(Security security) {
        return !security.type().equals("none");
    }

    static Problem missing(Uri realm, Security security) {
        String scheme = security.type().equals("basic") ? "Basic" : "Bearer";
        return Problem.unauthorized(
                scheme + " realm=\"" + realm.toString().replace("\"", "") + "\"",
                "wamp.error.authentication_failed",
                "expected credentials of type " + security.type());
    }

    /** A key is a ticket of the realm, which is issued for a long time and can be revoked. */
    private static Optional<Credentials> key(Security security, HttpRequest request) {
        List<String> values = request.header(security.header());
        if (values.size() != 1) {
            return Optional.empty();
        }
        String value = values.getFirst().strip();
        return Credentials.token(value.substring(value.lastIndexOf(' ') + 1));
    }

    /**
     * A page of another site can have the browser send the cookie, but cannot read it: who changes
     * something shows that he can.
     */
    private static Optional<Credentials> cookie(Uri realm, HttpRequest request) {
        String expected = request.cookies().getOrDefault(cookie("csrf", realm), "");
        String given = String.join(",", request.header("x-csrf-token"));
        boolean isSafe =
                READING.contains(request.method())
                        || (!expected.isEmpty()
                                && MessageDigest.isEqual(
                                        expected.getBytes(StandardCharsets.UTF_8),
                                        given.getBytes(StandardCharsets.UTF_8)));
        if (!isSafe) {
            throw new Problem(
                    403, "csrf_validation_failed", "expected x-csrf-token to be as in the cookie");
        }
        return request.cookies().containsKey(cookie("ticket", realm))
                ? Optional.of(new Credentials(Dict.of("authmethods", List.of("cookie")), ""))
                : Optional.empty();
    }

    private static String cookie(String kind, Uri realm) {
        return ConnectionInfo.COOKIES + kind + "_" + realm.toString().toLowerCase(Locale.ROOT);
    }

    private static ConnectionInfo withCookies(HttpRequest request) {
        var cookies = new HashMap<>(request.cookies());
        cookies.keySet().removeIf(name -> !name.startsWith(ConnectionInfo.COOKIES));
        ConnectionInfo known = request.connection();
        return new ConnectionInfo(
                known.transport(),
                known.listener(),
                known.remote(),
                known.secure(),
                known.peerCertificates(),
                known.channels(),
                cookies);
    }
}
