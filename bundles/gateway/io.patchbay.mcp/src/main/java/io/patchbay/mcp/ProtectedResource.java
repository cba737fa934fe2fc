package io.patchbay.mcp;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.auth.BearerTokens;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.wamp.Dict;

import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The endpoint as an OAuth 2 resource server. Serves its metadata (RFC 9728), extracts bearer
 * tokens and creates challenges (RFC 6750). Thread-safe.
 */
record ProtectedResource(McpSettings settings, LocalSessions sessions) implements HttpRoute {
    private static final String SCHEME = "Bearer ";

    /**
     * An unverified token.
     *
     * @param digest identifies the token, so that a session does not have to keep it
     */
    record Credentials(Dict hello, String token, String digest, ConnectionInfo connection) {
        @Override
        public String toString() {
            return "Credentials[" + hello + "]";
        }
    }

    @Override
    public String path() {
        return "/.well-known/oauth-protected-resource" + settings.url().getRawPath();
    }

    /** The metadata is public, so any web page may read it. */
    @Override
    public CompletionStage<HttpResponse> handle(HttpRequest request) {
        HttpResponse response =
                switch (request.method()) {
                    case "GET" ->
                            HttpResponse.of(200, McpJson.MEDIA_TYPE, McpJson.write(metadata()));
                    case "OPTIONS" ->
                            HttpResponse.of(204).withHeader("access-control-allow-headers", "*");
                    default -> HttpResponse.of(405).withHeader("allow", "GET, HEAD, OPTIONS");
                };
        return CompletableFuture.completedStage(
                response.withHeader("access-control-allow-origin", "*"));
    }

    private Map<String, Object> metadata() {
        var metadata = new LinkedHashMap<String, Object>();
        metadata.put("resource", settings.url());
        metadata.put("authorization_servers", settings.authorizationServers());
        metadata.put("bearer_methods_supported", List.of("header"));
        if (!settings.scopes().isEmpty()) {
            metadata.put("scopes_supported", settings.scopes());
        }
        return metadata;
    }

    /** Returns the {@code WWW-Authenticate} header for a request that gets status 401. */
    String challenge(HttpRequest request) {
        var challenge = new StringBuilder(SCHEME);
        challenge.append("resource_metadata=\"").append(settings.url().resolve(path())).append('"');
        if (!settings.scopes().isEmpty()) {
            challenge.append(", scope=\"").append(String.join(" ", settings.scopes())).append('"');
        }
        if (!request.header("authorization").isEmpty()) {
            challenge.append(", error=\"invalid_token\"");
        }
        return challenge.toString();
    }

    /**
     * Returns the token of a request, which the realm has yet to verify.
     *
     * @throws HttpRejection if there is none, or it is meant for another audience
     */
    Credentials credentials(HttpRequest request) {
        List<String> headers = request.header("authorization");
        if (headers.size() != 1
                || !headers.getFirst().regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
            throw new HttpRejection(401, "a bearer token is required");
        }
        String token = headers.getFirst().substring(SCHEME.length()).strip();
        Map<?, ?> claims = claims(token);
        Object audience = claims.get("aud");
        List<?> audiences =
                audience instanceof List<?> list ? list : Collections.singletonList(audience);
        Optional<Dict> hello = BearerTokens.hello(claims);
        if (hello.isEmpty() || settings.audiences().stream().noneMatch(audiences::contains)) {
            String reason =
                    audience == null
                            ? "the claim 'aud' is missing"
                            : "the claim 'aud' does not name this MCP endpoint: " + audience;
            sessions.reportFailedLogin(
                    settings.realm(),
                    "jwt",
                    request.connection(),
                    hello.isEmpty()
                            ? "the token is not a JWT, or the claim 'iss' is missing"
                            : reason);
            throw new HttpRejection(401, "expected a JWT whose audience is this endpoint");
        }
        return new Credentials(hello.get(), token, digest(token), request.connection());
    }

    private static Map<?, ?> claims(String token) {
        String[] parts = token.split("\\.", 4);
        if (parts.length != 3) {
            return Map.of();
        }
        try {
            byte[] json = Base64.getUrlDecoder().decode(parts[1]);
            return McpJson.object(McpJson.MAPPER.readValue(new String(json, UTF_8), Object.class));
        } catch (IOException | IllegalArgumentException e) {
            return Map.of();
        }
    }

    /** Returns the SHA-256 hash as a hexadecimal number. */
    static String digest(String text) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8));
            return HexFormat.of().formatHex(hash);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // every JDK provides SHA-256
        }
    }
}
