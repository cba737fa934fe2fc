package io.patchbay.login.oidc;

import io.patchbay.api.config.Secrets;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A provider as a realm says it.
 *
 * @param clientSecret empty for a client that has none
 * @param redirectUri where browsers come back to; empty if it follows from how they came
 * @param authidClaim which claim names the user; {@code sub} if it has none
 * @param roleClaims which claims list its roles; the first counts that is there
 * @param roleMapping roles by what the claim says; if there is any, nothing else counts
 * @param ticketS how long a login is good, in seconds; 0 for as long as tickets are
 */
record Provider(
        String name,
        URI issuer,
        String clientId,
        String clientSecret,
        String redirectUri,
        List<String> scopes,
        String authidClaim,
        List<String> roleClaims,
        Map<String, String> roleMapping,
        long ticketS,
        String cookieDomain,
        String sameSite) {

    /**
     * @throws IllegalArgumentException telling what is wrong
     */
    static Provider of(String name, Map<?, ?> said, Secrets secrets) {
        URI issuer = URI.create(text(said, "issuer", ""));
        boolean isSafe =
                "https".equals(issuer.getScheme())
                        || Boolean.TRUE.equals(said.get("allow_unsafe_http"));
        if (issuer.getHost() == null || !isSafe) {
            throw new IllegalArgumentException(
                    "provider '" + name + "': 'issuer' is not a URL with https");
        }
        String sameSite = text(said, "cookie_same_site", "lax");
        if (!List.of("lax", "strict", "none").contains(sameSite)) {
            throw new IllegalArgumentException(
                    "provider '" + name + "': 'cookie_same_site' is not lax, strict or none");
        }
        var mapping = new LinkedHashMap<String, String>();
        if (said.get("role_mapping") instanceof Map<?, ?> given) {
            given.forEach((claim, role) -> mapping.put(claim.toString(), role.toString()));
        }
        String secret =
                secrets.read(text(said, "client_secret", ""))
                        .orElseThrow(
                                () ->
                                        new IllegalArgumentException(
                                                "provider '"
                                                        + name
                                                        + "': the 'client_secret' that it names is"
                                                        + " not there"));
        return new Provider(
                name,
                issuer,
                text(said, "client_id", ""),
                secret,
                text(said, "redirect_uri", ""),
                texts(said.get("scopes"), List.of("openid", "profile", "email")),
                text(said, "authid_claim", "preferred_username"),
                List.of(
                        text(said, "role_claim", "roles"),
                        text(said, "role_claim_fallback", "role")),
                mapping,
                said.get("ticket_expiry_secs") instanceof Number seconds ? seconds.longValue() : 0,
                text(said, "cookie_domain", ""),
                sameSite);
    }

    private static String text(Map<?, ?> said, String key, String otherwise) {
        return said.get(key) instanceof String text ? text : otherwise;
    }

    private static List<String> texts(@Nullable Object value, List<String> otherwise) {
        return value instanceof List<?> list
                ? list.stream().map(String::valueOf).toList()
                : otherwise;
    }

    /** Who a user is by its claims. */
    String authid(Map<String, Object> claims) {
        Object named = claims.get(authidClaim);
        return String.valueOf(named instanceof String name ? name : claims.get("sub"));
    }

    /** In what roles it acts, if the claims say anything of that. */
    Optional<List<String>> roles(Map<String, Object> claims) {
        for (String claim : roleClaims) {
            Object said = claims.get(claim);
            if (said != null) {
                List<String> given =
                        said instanceof String one ? List.of(one) : texts(said, List.of());
                List<String> roles = roleMapping.isEmpty() ? given : mapped(given);
                // An empty role would admit the client as the realm user of the same name.
                return Optional.of(roles.stream().filter(role -> !role.isEmpty()).toList());
            }
        }
        return Optional.empty();
    }

    private List<String> mapped(List<String> given) {
        var roles = new ArrayList<String>();
        for (String one : given) {
            String role = roleMapping.get(one);
            if (role != null && !roles.contains(role)) {
                roles.add(role);
            }
        }
        return roles;
    }

    /** Without the secret. */
    @Override
    public String toString() {
        return name + " " + issuer;
    }
}
