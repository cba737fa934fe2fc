package io.patchbay.gateway.rest.openapi;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.json.JsonPointer;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Converts OpenAPI security requirements to the {@code security} object of a specification. Rejects
 * requirements that the gateway cannot enforce, so that an import never weakens authentication.
 *
 * @param schemes {@code components.securitySchemes}
 */
record SecurityImporter(Map<?, ?> schemes) {
    private static final String EXPECTED =
            "exactly one scheme without scopes (http basic, http bearer, apiKey in a"
                    + " header or mutualTLS), or a security object in an x-wamp-* extension";

    /**
     * @param requirements the {@code security} field of the document or an operation
     * @param pointer the JSON Pointer of that field
     */
    Map<String, Object> convert(@Nullable Object requirements, String pointer) {
        if (!(requirements instanceof List<?> alternatives) || alternatives.size() > 1) {
            throw ConfigReader.at("", pointer, requirements).invalid(EXPECTED);
        }
        if (alternatives.isEmpty() || Map.of().equals(alternatives.getFirst())) {
            return Map.of();
        }
        if (!(alternatives.getFirst() instanceof Map<?, ?> requirement)
                || requirement.size() > 1
                || !requirement.containsValue(List.of())) {
            throw ConfigReader.at("", pointer, requirements).invalid(EXPECTED);
        }
        String name = String.valueOf(requirement.keySet().iterator().next());
        Object scheme = schemes.get(name);
        String schemePointer = JsonPointer.member("/components/securitySchemes", name);
        if (!(scheme instanceof Map<?, ?> fields)) {
            throw ConfigReader.at("", schemePointer, scheme).invalid(EXPECTED);
        }
        String type = fields.get("type") + " " + fields.get("scheme") + " " + fields.get("in");
        return switch (type.toLowerCase(Locale.ROOT)) {
            case "http basic null" -> Map.of("type", "basic");
            case "http bearer null" -> Map.of("type", "ticket");
            case "apikey null header" ->
                    Map.of("type", "api_key", "header_name", String.valueOf(fields.get("name")));
            case "mutualtls null null" -> Map.of("type", "tls");
            default -> throw ConfigReader.at("", schemePointer, scheme).invalid(EXPECTED);
        };
    }
}
