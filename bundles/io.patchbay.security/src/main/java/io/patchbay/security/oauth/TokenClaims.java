package io.patchbay.security.oauth;

import io.patchbay.api.auth.AccessTokens.CodeBinding;
import io.patchbay.api.config.ConfigReader;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The claims of an OAuth 2 token or authorization code presented by a client.
 *
 * @param id the grant ID
 * @param issuer empty in tokens from earlier versions, whose {@code iss} claim is the client
 * @param issuedAt the issue time, in epoch seconds
 * @param expiresAt the expiry time, in epoch seconds
 * @param roles the roles to which an access token is limited; empty for other tokens
 * @param generation the rotation counter of a refresh token or code; empty for an access token
 * @param binding the redirect URI and PKCE challenge of a code; empty for tokens
 */
record TokenClaims(
        String id,
        String username,
        String client,
        String device,
        String issuer,
        long issuedAt,
        long expiresAt,
        List<String> roles,
        Optional<Long> generation,
        Optional<CodeBinding> binding) {
    static final String CLIENT = "client_id";

    private static final String REDIRECT = "redirect_uri";
    private static final String CHALLENGE = "challenge";

    static TokenClaims read(ConfigReader claims) {
        return new TokenClaims(
                claims.get("id").asString(),
                claims.get("sub").asString(),
                claims.get(claims.has(CLIENT) ? CLIENT : "iss").asString(),
                claims.get("device").asString(),
                claims.has(CLIENT) ? claims.get("iss").asString() : "",
                claims.get("iat").asLong(),
                claims.get("exp").asLong(),
                claims.has("groups") ? claims.get("groups").asStrings() : List.of(),
                (claims.has("generation") || claims.has("turn"))
                        ? Optional.of(claims.get("generation", "turn").asLong())
                        : Optional.empty(),
                claims.has(CHALLENGE) ? Optional.of(readBinding(claims)) : Optional.empty());
    }

    private static CodeBinding readBinding(ConfigReader claims) {
        return new CodeBinding(claims.get(REDIRECT).asString(), claims.get(CHALLENGE).asString());
    }

    /** Returns the claims specific to an authorization code. */
    static Map<String, Object> bindingClaims(CodeBinding binding) {
        return Map.of(REDIRECT, binding.redirectUri(), CHALLENGE, binding.challenge());
    }

    boolean isAccessToken() {
        return generation.isEmpty() && binding.isEmpty();
    }

    boolean isRefreshToken() {
        return generation.isPresent() && binding.isEmpty();
    }

    /** Returns the introspection response (RFC 7662). */
    Map<String, Object> introspection(String realm) {
        var response = new LinkedHashMap<String, Object>();
        response.put("active", true);
        response.put("token_type", isAccessToken() ? "bearer" : "refresh_token");
        response.put("scope", String.join(" ", roles));
        response.put("iss", issuer.isEmpty() ? realm : issuer);
        response.put("client_id", client);
        response.put("username", username);
        response.put("sub", username);
        response.put("aud", realm);
        response.put("iat", issuedAt);
        response.put("exp", expiresAt);
        return response;
    }
}
