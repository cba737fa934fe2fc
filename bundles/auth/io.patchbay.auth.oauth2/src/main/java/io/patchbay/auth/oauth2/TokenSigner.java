package io.patchbay.auth.oauth2;

import io.patchbay.spi.token.AccessTokens.CodeBinding;
import io.patchbay.spi.token.AccessTokens.TokenResponse;
import io.patchbay.spi.token.TokenAuthority;
import io.patchbay.wamp.Uri;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Signs the tokens of a stored grant.
 *
 * @param issuer the {@code iss} claim; empty for the realm URI
 * @param now the issue time, in epoch seconds
 * @param replicationClaims see {@link TokenAuthority#replicationClaims}
 */
record TokenSigner(
        Uri realm,
        StoredOAuthGrant grant,
        TokenAuthority.Signer key,
        String issuer,
        long now,
        Map<String, Object> replicationClaims) {
    private static final String VERSION = "1.1";

    /** Signs an access token for the roles, and a refresh token if the grant has one. */
    TokenResponse tokens(List<String> roles, Map<String, Object> meta, long lifetimeS) {
        String scope = String.join(" ", roles);
        Map<String, Object> claims = commonClaims();
        claims.put("exp", now + lifetimeS);
        claims.put("scope", scope);
        // The claims of Bondy's tokens.
        claims.put("vsn", VERSION);
        claims.put("auth", Map.of("scope", String.join(",", roles), "roles", roles));
        claims.put("groups", roles);
        claims.put("meta", meta);
        Optional<String> refreshToken =
                grant.isRefreshable() ? Optional.of(singleUse(Map.of())) : Optional.empty();
        return new TokenResponse(key.sign(claims), lifetimeS, refreshToken, scope);
    }

    /** Signs an authorization code. */
    String code(CodeBinding binding) {
        return singleUse(TokenClaims.bindingClaims(binding));
    }

    private String singleUse(Map<String, Object> extraClaims) {
        Map<String, Object> claims = commonClaims();
        claims.put("generation", grant.generation());
        claims.put("exp", grant.expiresAt());
        claims.putAll(extraClaims);
        return key.sign(claims);
    }

    private Map<String, Object> commonClaims() {
        var claims = new LinkedHashMap<String, Object>(replicationClaims);
        claims.put("id", grant.id());
        claims.put("iat", now);
        claims.put("kid", key.kid());
        claims.put("iss", issuer.isEmpty() ? realm.toString() : issuer);
        claims.put(TokenClaims.CLIENT, grant.client());
        claims.put("device", grant.device());
        claims.put("aud", realm.toString());
        claims.put("sub", grant.username());
        return claims;
    }
}
