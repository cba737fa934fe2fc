package io.patchbay.jwt;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.outbound.ConnectionSettings;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;

/**
 * The configuration of an identity provider in a realm.
 *
 * @param clientSecret the client secret or a reference to it; empty for a public client
 * @param redirectUri the callback URI; empty to derive it from the request
 * @param readsAccessToken whether the role claim may come from the access token. Only a claim that
 *     the operator has named may, because {@code roles} could be those of another API
 * @param loginLifetimeS the time after which the provider must confirm the account again
 */
public record OidcProvider(
        String name,
        String issuer,
        String clientId,
        String clientSecret,
        String redirectUri,
        List<String> scopes,
        ClaimMapping claims,
        boolean readsAccessToken,
        long loginLifetimeS,
        String cookieDomain,
        String sameSite,
        ConnectionSettings connection) {
    /** The member of a realm's {@code info} that has the providers by name. */
    public static final String FIELD = "oidc_providers";

    private static final long DEFAULT_LIFETIME_S = Duration.ofHours(1).toSeconds();

    /**
     * Reads the settings of a provider.
     *
     * @throws io.patchbay.api.config.ConfigException if the configuration is invalid
     */
    public static OidcProvider read(String name, ConfigReader config) {
        String issuer = config.getString("issuer");
        boolean isSchemeAllowed =
                issuer.startsWith("https:") || config.getBoolean("allow_unsafe_http", false);
        if (!isSchemeAllowed || !IssuerMetadata.isAllowedUrl(issuer, true)) {
            throw config.invalid("issuer", "an https URL");
        }
        String redirectUri = config.getString("redirect_uri", "");
        if (!redirectUri.isEmpty() && !IssuerMetadata.isAllowedUrl(redirectUri, true)) {
            throw config.invalid("redirect_uri", "an http or https URL");
        }
        return new OidcProvider(
                name,
                issuer,
                config.getString("client_id"),
                config.getString("client_secret", ""),
                redirectUri,
                config.has("scopes")
                        ? config.get("scopes").asStrings()
                        : List.of("openid", "profile", "email"),
                readClaimMapping(issuer, config),
                config.has("role_claim"),
                config.getLong("ticket_expiry_secs", DEFAULT_LIFETIME_S, 1, Integer.MAX_VALUE),
                config.getString("cookie_domain", ""),
                config.getChoice("cookie_same_site", "lax", "strict", "none"),
                ConnectionSettings.read(config));
    }

    private static ClaimMapping readClaimMapping(String issuer, ConfigReader config) {
        ConfigReader mapping = config.get("role_mapping");
        var roles = new HashMap<String, String>();
        mapping.asMap().keySet().forEach(value -> roles.put(value, mapping.get(value).asString()));
        List<String> roleClaims =
                List.of(
                        config.getString("role_claim", "roles"),
                        config.getString("role_claim_fallback", "role"));
        // No other claim is both stable and unique (OpenID Connect Core, section 5.7).
        return new ClaimMapping(ClaimMapping.TokenType.ID_TOKEN, issuer, "sub", roleClaims, roles);
    }

    /** Omits the secrets. */
    @Override
    public String toString() {
        return name + " " + issuer;
    }
}
