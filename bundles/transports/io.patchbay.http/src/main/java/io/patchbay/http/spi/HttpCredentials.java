package io.patchbay.http.spi;

import io.patchbay.api.auth.BearerTokens;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.wamp.Dict;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Unverified credentials from an HTTP request, in the WAMP form that {@code LocalSessions.join}
 * expects. The factory methods return empty if the credentials are absent or malformed.
 *
 * @param hello the {@code HELLO.Details}
 * @param secret the password or token with which to respond to a CHALLENGE
 */
public record HttpCredentials(Dict hello, String secret) {
    /** Credentials for anonymous authentication. */
    public static final HttpCredentials ANONYMOUS =
            new HttpCredentials(Dict.of("authmethods", List.of("anonymous")), "");

    private static final String BEARER_SCHEME = "bearer";

    /**
     * Extracts Basic (RFC 7617) or Bearer (RFC 6750) credentials. Uses the client certificate if
     * there is no {@code Authorization} header.
     */
    public static Optional<HttpCredentials> of(HttpRequest request) {
        if (request.headers().containsKey("authorization")) {
            return basic(request).or(() -> bearer(request));
        }
        return certificate(request);
    }

    /** Extracts a user name and password (RFC 7617). */
    public static Optional<HttpCredentials> basic(HttpRequest request) {
        return authorization(request, "basic")
                .flatMap(HttpCredentials::decode)
                .filter(text -> text.indexOf(':') > 0)
                .map(text -> text.split(":", 2))
                .map(pair -> new HttpCredentials(hello(pair[0], List.of("password")), pair[1]));
    }

    /** Extracts a bearer token (RFC 6750). */
    public static Optional<HttpCredentials> bearer(HttpRequest request) {
        return authorization(request, BEARER_SCHEME).flatMap(HttpCredentials::token);
    }

    /**
     * Creates credentials from a ticket, an access token or the JWT of an external issuer. The
     * unverified claims select the authentication method, which verifies the token later.
     */
    public static Optional<HttpCredentials> token(String token) {
        String[] parts = token.split("\\.", -1);
        Map<?, ?> claims = parts.length == 3 ? claims(parts[1]) : Map.of();
        if (claims.isEmpty()) {
            return Optional.empty();
        }
        // The method refuses a token without an issuer, and logs which claim is missing.
        Dict hello =
                BearerTokens.hello(claims).orElseGet(() -> Dict.of("authmethods", List.of("jwt")));
        return Optional.of(new HttpCredentials(hello, token));
    }

    /** Returns credentials for the {@code tls} method if the client presented a certificate. */
    public static Optional<HttpCredentials> certificate(HttpRequest request) {
        return request.connection().peerCertificates().isEmpty()
                ? Optional.empty()
                : Optional.of(new HttpCredentials(Dict.of("authmethods", List.of("tls")), ""));
    }

    private static Optional<String> authorization(HttpRequest request, String scheme) {
        List<String> headers = request.header("authorization");
        String[] parts =
                headers.size() == 1 ? headers.get(0).strip().split(" +", 2) : new String[0];
        return parts.length == 2 && parts[0].toLowerCase(Locale.ROOT).equals(scheme)
                ? Optional.of(parts[1])
                : Optional.empty();
    }

    private static Map<?, ?> claims(String part) {
        try {
            Object json = Json.readSmall(Base64.getUrlDecoder().decode(part));
            return json instanceof Map<?, ?> claims ? claims : Map.of();
        } catch (InvalidJsonException | IllegalArgumentException e) {
            return Map.of();
        }
    }

    private static Optional<String> decode(String text) {
        try {
            return Optional.of(
                    new String(Base64.getDecoder().decode(text), StandardCharsets.UTF_8));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static Dict hello(String authid, List<String> methods) {
        return Dict.of("authid", authid).with("authmethods", methods);
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return "Credentials[" + hello + "]";
    }
}
