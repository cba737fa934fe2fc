package io.patchbay.gateway.rest.spec;

import io.patchbay.api.config.ConfigReader;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The authentication scheme of an operation.
 *
 * @param type {@code none}, {@code basic}, {@code oauth2}, {@code oidc}, {@code ticket}, {@code
 *     api_key} or {@code tls}
 * @param header the lower-case name of the API key header
 * @param scopes the groups that must all be active in the session; OAuth 2 scopes are groups
 * @param settings the complete {@code security} object
 */
public record SecurityScheme(
        String type, String header, List<String> scopes, Map<String, Object> settings) {
    private static final Set<String> TYPES =
            Set.of("none", "basic", "oauth2", "oidc", "ticket", "api_key", "tls");

    static SecurityScheme of(ConfigReader node) {
        String type = node.asMap().isEmpty() ? "none" : node.get("type").asString();
        if (!TYPES.contains(type)) {
            throw node.invalid("type", "one of " + new TreeSet<>(TYPES));
        }
        Object given = node.has("scopes") ? node.value("scopes") : List.of();
        if (!(given instanceof List<?> scopes) || (type.equals("none") && !scopes.isEmpty())) {
            throw node.invalid("scopes", "a list of group names, with a type other than none");
        }
        return new SecurityScheme(
                type,
                node.get("header_name").asString("authorization").toLowerCase(Locale.ROOT),
                scopes.stream().map(String::valueOf).toList(),
                node.asMap());
    }

    /** Returns whether requests have to authenticate. */
    public boolean isRequired() {
        return !type.equals("none");
    }
}
