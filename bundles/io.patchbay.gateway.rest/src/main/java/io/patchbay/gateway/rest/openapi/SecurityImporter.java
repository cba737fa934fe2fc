package io.patchbay.gateway.rest.openapi;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.json.JsonPointer;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;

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
            Map<?, ?> requirement = OpenApiDocument.object(alternative);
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
            Map<?, ?> requirement = OpenApiDocument.object(alternative);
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
            Map<String, Object> scheme =
                    convertScheme(document.resolve(schemes.get(name)), schemePointer(name));
            if (scheme.isEmpty() || !(entry.getValue() instanceof List<?> required)) {
                return Map.of();
            }
            credentials.add(scheme);
            scopes.addAll(required);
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

    /** Returns an empty map if the scheme is not supported. */
    private Map<String, Object> convertScheme(Map<?, ?> fields, String pointer) {
        String type = String.valueOf(fields.get("type"));
        if (type.equals("oauth2") || type.equals("openIdConnect")) {
            document.warn(
                    pointer,
                    "its URLs are not used; the realm must issue the tokens or trust their issuer");
            return Map.of("type", "ticket");
        }
        Object variant = fields.get(type.equals("http") ? "scheme" : "in");
        return switch ((type + " " + variant).toLowerCase(Locale.ROOT)) {
            case "http basic" -> Map.of("type", "basic");
            case "http bearer" -> Map.of("type", "ticket");
            case "apikey header" ->
                    Map.of("type", "api_key", "header_name", String.valueOf(fields.get("name")));
            case "mutualtls null" -> Map.of("type", "tls");
            default -> Map.of();
        };
    }
}
