package io.patchbay.identity.oidcclient;

import io.patchbay.support.secret.SecretReferences;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The configuration of an identity provider in a realm.
 *
 * @param clientSecret the client secret; empty for a public client
 * @param redirectUri the callback URI; empty to derive it from the request
 * @param roleClaims the claims that may contain the roles; the first one present is used
 * @param roleMapping roles by claim value; if not empty, unmapped values are ignored
 * @param ticketLifetimeS the ticket lifetime in seconds; 0 for the maximum
 */
record OidcProvider(
        String name,
        URI issuer,
        String clientId,
        String clientSecret,
        String redirectUri,
        List<String> scopes,
        List<String> roleClaims,
        Map<String, String> roleMapping,
        long ticketLifetimeS,
        String cookieDomain,
        String sameSite) {

    /**
     * Parses a provider configuration.
     *
     * @throws IllegalArgumentException if it is invalid
     */
    static OidcProvider of(String name, Map<?, ?> config, SecretReferences secrets) {
        URI issuer = URI.create(getString(config, "issuer", ""));
        boolean isSchemeAllowed =
                "https".equals(issuer.getScheme())
                        || Boolean.TRUE.equals(config.get("allow_unsafe_http"));
        if (issuer.getHost() == null || !isSchemeAllowed) {
            throw invalid(name, "'issuer' must be an https URL");
        }
        String sameSite = getString(config, "cookie_same_site", "lax");
        if (!List.of("lax", "strict", "none").contains(sameSite)) {
            throw invalid(name, "'cookie_same_site' must be lax, strict or none");
        }
        var mapping = new LinkedHashMap<String, String>();
        if (config.get("role_mapping") instanceof Map<?, ?> configuredMapping) {
            configuredMapping.forEach(
                    (claim, role) -> mapping.put(claim.toString(), role.toString()));
        }
        Optional<String> secret = secrets.resolve(getString(config, "client_secret", ""));
        if (secret.isEmpty()) {
            throw invalid(name, "cannot resolve the secret referenced by 'client_secret'");
        }
        return new OidcProvider(
                name,
                issuer,
                getString(config, "client_id", ""),
                secret.get(),
                getString(config, "redirect_uri", ""),
                toStringList(config.get("scopes"), List.of("openid", "profile", "email")),
                List.of(
                        getString(config, "role_claim", "roles"),
                        getString(config, "role_claim_fallback", "role")),
                mapping,
                config.get("ticket_expiry_secs") instanceof Number seconds
                        ? seconds.longValue()
                        : 0,
                getString(config, "cookie_domain", ""),
                sameSite);
    }

    private static IllegalArgumentException invalid(String name, String problem) {
        return new IllegalArgumentException("provider '" + name + "': " + problem);
    }

    private static String getString(Map<?, ?> config, String key, String defaultValue) {
        return config.get(key) instanceof String text ? text : defaultValue;
    }

    private static List<String> toStringList(@Nullable Object value, List<String> defaultValue) {
        return value instanceof List<?> list
                ? list.stream().map(String::valueOf).toList()
                : defaultValue;
    }

    /**
     * Extracts and maps the roles, or returns empty if there is neither a role claim nor a mapping.
     */
    Optional<List<String>> roles(Map<String, Object> claims) {
        for (String claim : roleClaims) {
            Object claimValue = claims.get(claim);
            if (claimValue != null) {
                List<String> values =
                        claimValue instanceof String value
                                ? List.of(value)
                                : toStringList(claimValue, List.of());
                List<String> roles = roleMapping.isEmpty() ? values : mapRoles(values);
                // An empty role would admit the client as the linked realm user.
                return Optional.of(roles.stream().filter(role -> !role.isEmpty()).toList());
            }
        }
        return roleMapping.isEmpty() ? Optional.empty() : Optional.of(List.of());
    }

    private List<String> mapRoles(List<String> values) {
        return values.stream().map(roleMapping::get).filter(Objects::nonNull).distinct().toList();
    }

    /** Omits the client secret. */
    @Override
    public String toString() {
        return name + " " + issuer;
    }
}
