package io.patchbay.auth.oauth2;

import io.patchbay.api.auth.TokenKind;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.spi.token.AccessTokens.CodeBinding;
import io.patchbay.spi.token.TokenKey;
import io.patchbay.wamp.Uri;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The claims of an OAuth 2 token or authorization code presented by a client.
 *
 * @param id the grant ID
 * @param realm the audience, which is also the realm that signed the token
 * @param issuedAt the issue time, in epoch seconds
 * @param expiresAt the expiry time, in epoch seconds
 * @param roles the roles to which an access token is limited; empty for other tokens
 * @param generation the rotation counter of a refresh token or code; empty for an access token
 * @param binding the redirect URI and PKCE challenge of a code; empty for tokens
 */
record TokenClaims(
        String id,
        Uri realm,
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
                Uri.of(claims.get("aud").asString()),
                claims.get("sub").asString(),
                claims.get(CLIENT).asString(),
                claims.get("device").asString(),
                claims.get("iss").asString(),
                claims.get("iat").asLong(),
                claims.get("exp").asLong(),
                claims.has("groups") ? claims.get("groups").asStrings() : List.of(),
                claims.has("generation")
                        ? Optional.of(claims.get("generation").asLong())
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

    TokenKey key() {
        return new TokenKey(TokenKind.ACCESS_TOKEN, realm, username, List.of(client, device));
    }

    boolean isAccessToken() {
        return generation.isEmpty() && binding.isEmpty();
    }

    boolean isRefreshTokenOf(String clientId) {
        return generation.isPresent() && binding.isEmpty() && client.equals(clientId);
    }

    /** Returns the introspection response (RFC 7662). */
    Map<String, Object> introspection() {
        var response = new LinkedHashMap<String, Object>();
        response.put("active", true);
        response.put("token_type", isAccessToken() ? "bearer" : "refresh_token");
        response.put("scope", String.join(" ", roles));
        response.put("iss", issuer);
        response.put("client_id", client);
        response.put("username", username);
        response.put("sub", username);
        response.put("aud", realm.toString());
        response.put("iat", issuedAt);
        response.put("exp", expiresAt);
        return response;
    }
}
