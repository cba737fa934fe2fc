package io.patchbay.gateway.rest.openapi;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.json.JsonPointer;
import io.patchbay.json.JsonValues;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Converts OpenAPI security requirements to the {@code security} object of a specification. Rejects
 * requirements that the gateway cannot enforce, so that an import never weakens authentication.
 *
 * @param schemes {@code components.securitySchemes}
 */
record SecurityImporter(OpenApiDocument document, Map<?, ?> schemes) {
    private static final String EXPECTED =
            "one credential per requirement (http basic, http bearer, oauth2, openIdConnect, apiKey in a"
                    + " header or mutualTLS), or a security object in an x-wamp-* extension";

    private static final String OPENID = "openid";

    /** Scopes that request a kind of token and never name a permission. */
    private static final Set<String> PROTOCOL_SCOPES = Set.of(OPENID, "offline_access");

    /** Scopes that request claims (OpenID Connect Core, section 5.4), if OpenID Connect is used. */
    private static final Set<String> CLAIM_SCOPES = Set.of("profile", "email", "address", "phone");

    /**
     * Converts the first alternative that requires credentials and can be enforced, together with
     * the alternatives that differ from it only in their scopes.
     *
     * @param requirements the {@code security} field of the document or an operation
     * @param pointer the JSON Pointer of that field
     */
    Map<String, Object> convert(@Nullable Object requirements, String pointer) {
        ConfigException failure = ConfigReader.at("", pointer, requirements).invalid(EXPECTED);
        if (!(requirements instanceof List<?> alternatives)) {
            throw failure;
        }
        if (alternatives.stream().allMatch(Map.of()::equals)) {
            return Map.of();
        }
        for (Object alternative : alternatives) {
            Map<?, ?> requirement = JsonValues.asObject(alternative);
            Map<String, Object> security = convertRequirement(requirement);
            if (!security.isEmpty()) {
                return withAlternativeScopes(security, alternatives, pointer);
            }
            if (requirement.size() == 1) {
                Object name = requirement.keySet().iterator().next();
                failure =
                        ConfigReader.at("", schemePointer(name), schemes.get(name))
                                .invalid(EXPECTED);
            }
        }
        throw failure;
    }

    /** Adds the scopes of the alternatives with the same credential, and reports the others. */
    private Map<String, Object> withAlternativeScopes(
            Map<String, Object> first, List<?> alternatives, String pointer) {
        var security = new LinkedHashMap<>(first);
        security.remove("scopes");
        var scopeSets = new LinkedHashSet<Object>();
        var accepted = new LinkedHashSet<Object>();
        boolean isAnyOmitted = false;
        for (Object alternative : alternatives) {
            Map<?, ?> requirement = JsonValues.asObject(alternative);
            var credential = new LinkedHashMap<>(convertRequirement(requirement));
            Object scopes = credential.remove("scopes");
            if (credential.equals(security)) {
                scopeSets.add(scopes == null ? List.of() : scopes);
                accepted.addAll(requirement.keySet());
            } else {
                isAnyOmitted = true;
            }
        }
        if (isAnyOmitted) {
            document.warn(pointer, "of several alternatives, only " + accepted + " is accepted");
        }
        if (scopeSets.size() == 1) {
            return first;
        }
        security.put("scopes", List.copyOf(scopeSets));
        return security;
    }

    private static String schemePointer(Object name) {
        return JsonPointer.member("/components/securitySchemes", String.valueOf(name));
    }

    /**
     * Returns an empty map unless one credential satisfies all schemes, such as an access token for
     * two OAuth 2 flows.
     */
    private Map<String, Object> convertRequirement(Map<?, ?> requirement) {
        var credentials = new HashSet<Map<String, Object>>();
        var scopes = new LinkedHashSet<Object>();
        for (Map.Entry<?, ?> entry : requirement.entrySet()) {
            Object name = entry.getKey();
            Map<?, ?> fields = document.resolve(schemes.get(name));
            Map<String, Object> scheme = convertScheme(fields, schemePointer(name));
            if (scheme.isEmpty() || !(entry.getValue() instanceof List<?> required)) {
                return Map.of();
            }
            credentials.add(scheme);
            scopes.addAll(permissionScopes(required, fields, schemePointer(name)));
        }
        if (credentials.size() != 1) {
            return Map.of();
        }
        var security = new LinkedHashMap<>(credentials.iterator().next());
        if (!scopes.isEmpty()) {
            security.put("scopes", List.copyOf(scopes));
        }
        return security;
    }

    /** Returns the scopes that name permissions, and reports those of OpenID Connect itself. */
    private List<Object> permissionScopes(List<?> required, Map<?, ?> scheme, String pointer) {
        boolean isOpenId = required.contains(OPENID) || "openIdConnect".equals(scheme.get("type"));
        var permissions = new ArrayList<Object>();
        for (Object scope : required) {
            String name = String.valueOf(scope);
            if (PROTOCOL_SCOPES.contains(name) || (isOpenId && CLAIM_SCOPES.contains(name))) {
                document.warn(
                        pointer,
                        "the OpenID Connect scope '"
                                + name
                                + "' is not checked, because it names no permission");
            } else {
                permissions.add(name);
            }
        }
        return permissions;
    }

    /**
     * Returns the credential of all schemes that take a bearer token. Both types accept the same
     * tokens, but only {@code oauth2} serves the endpoints that issue them.
     */
    private Map<String, Object> bearerToken() {
        boolean hasOAuth2 =
                schemes.values().stream()
                        .anyMatch(scheme -> "oauth2".equals(document.resolve(scheme).get("type")));
        return Map.of("type", hasOAuth2 ? "oauth2" : "ticket");
    }

    /** Returns an empty map if the scheme is not supported. */
    private Map<String, Object> convertScheme(Map<?, ?> fields, String pointer) {
        String type = String.valueOf(fields.get("type"));
        if (type.equals("oauth2")) {
            document.warn(
                    pointer,
                    "its URLs are not used; clients get tokens at /oauth/token and /oauth/authorize below the base path, or from an issuer that the realm trusts");
            return bearerToken();
        }
        if (type.equals("openIdConnect")) {
            document.warn(
                    pointer,
                    "its URL is not used; to accept the provider's tokens, configure it as an issuer of the realm's jwt method");
            return bearerToken();
        }
        Object variant = fields.get(type.equals("http") ? "scheme" : "in");
        return switch ((type + " " + variant).toLowerCase(Locale.ROOT)) {
            case "http basic" -> Map.of("type", "basic");
            case "http bearer" -> bearerToken();
            case "apikey header" ->
                    Map.of("type", "api_key", "header_name", String.valueOf(fields.get("name")));
            case "mutualtls null" -> Map.of("type", "tls");
            default -> Map.of();
        };
    }
}
