package io.patchbay.gateway.rest.spec;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.permission.SessionPermissions;
import io.patchbay.api.session.Session;
import io.patchbay.wamp.format.LetterCase;

import java.util.ArrayList;
import java.util.HashSet;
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
 * @param scopeSets at least one set of scopes; a session needs all scopes of any one set
 * @param listenerSuffix what is appended to the listener name that sources see; may be empty
 * @param settings the complete {@code security} object
 */
public record SecurityScheme(
        String type,
        String header,
        List<List<String>> scopeSets,
        String listenerSuffix,
        Map<String, Object> settings) {
    private static final Set<String> TYPES =
            Set.of("none", "basic", "oauth2", "oidc", "ticket", "api_key", "tls");
    private static final String EXPECTED_SCOPES =
            "a list of group names or a list of such lists, with a type other than none";

    static SecurityScheme of(ConfigReader node) {
        String type = node.asMap().isEmpty() ? "none" : node.get("type").asString();
        if (!TYPES.contains(type)) {
            throw node.invalid("type", "one of " + new TreeSet<>(TYPES));
        }
        Object given = node.has("scopes") ? node.value("scopes") : List.of();
        if (!(given instanceof List<?> scopes) || (type.equals("none") && !scopes.isEmpty())) {
            throw node.invalid("scopes", EXPECTED_SCOPES);
        }
        var scopeSets = new ArrayList<List<String>>();
        boolean hasAlternatives = !scopes.isEmpty() && scopes.getFirst() instanceof List;
        for (Object set : hasAlternatives ? scopes : List.of(scopes)) {
            if (!(set instanceof List<?> names)
                    || names.stream().anyMatch(List.class::isInstance)) {
                throw node.invalid("scopes", EXPECTED_SCOPES);
            }
            scopeSets.add(names.stream().map(String::valueOf).toList());
        }
        String listenerSuffix = node.get("listener_suffix").asString("");
        if (!listenerSuffix.isEmpty() && !listenerSuffix.startsWith("/")) {
            throw node.invalid("listener_suffix", "a path such as /publish");
        }
        return new SecurityScheme(
                type,
                node.get("header_name").asString("authorization").toLowerCase(Locale.ROOT),
                List.copyOf(scopeSets),
                listenerSuffix,
                node.asMap());
    }

    /**
     * Returns whether a session has all scopes of any one set. Its scopes are its active roles and
     * the groups that they belong to. Like group names, scopes are case-insensitive.
     */
    public boolean hasRequiredScopes(Session session) {
        if (scopeSets.contains(List.of())) {
            return true;
        }
        SessionPermissions permissions = session.permissions(); // also updates the roles
        List<String> roles = session.identity().activeRoles();
        var held = new HashSet<>(lowerCase(roles));
        held.addAll(permissions.groupsOf(roles));
        return scopeSets.stream().anyMatch(set -> held.containsAll(lowerCase(set)));
    }

    /** Returns the required scopes for an error message. */
    public String describeScopes() {
        return String.join(" or ", scopeSets.stream().map(String::valueOf).toList());
    }

    private static List<String> lowerCase(List<String> names) {
        return names.stream().map(LetterCase::lower).toList();
    }

    /** Returns whether requests have to authenticate. */
    public boolean isRequired() {
        return !type.equals("none");
    }
}
