package io.patchbay.management.wamp;

import static io.patchbay.api.management.ManagementOperation.REFLECTION_PREFIX;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Maps procedure URIs with alternative prefixes or legacy names to canonical names. */
final class ProcedureNameResolver {
    /** The equivalent prefixes under which all procedures are registered. */
    private static final List<String> PREFIXES =
            List.of("bondy.", "com.bondy.", "com.leapsight.bondy.");

    /** The prefixes of all URIs that can name a procedure. */
    static final List<String> REGISTERED_PREFIXES =
            Stream.concat(PREFIXES.stream(), Stream.of(REFLECTION_PREFIX)).toList();

    private static final String SECURITY = "security.";
    private static final String GATEWAY = "api_gateway.";
    private static final Map<String, String> LEGACY_ALIASES =
            Map.ofEntries(
                    Map.entry("security.enable", "realm.security.enable"),
                    Map.entry("security.disable", "realm.security.disable"),
                    Map.entry("security.status", "realm.security.status"),
                    Map.entry("security.is_enabled", "realm.security.is_enabled"),
                    Map.entry("security.change_password", "user.change_password"),
                    Map.entry("api_gateway.lookup", "http_gateway.api.get"),
                    Map.entry("api_gateway.list", "http_gateway.api.list"),
                    Map.entry("api_gateway.load", "http_gateway.api.load"),
                    Map.entry("api_gateway.list_resource_owners", "oauth2.resource_owners.list"),
                    Map.entry("oauth2.lookup_token", "oauth2.token.get"),
                    Map.entry("oauth2.token.lookup", "oauth2.token.get"),
                    Map.entry("oauth2.revoke_token", "oauth2.token.revoke"),
                    Map.entry("oauth2.revoke_tokens", "oauth2.token.revoke_all"),
                    Map.entry("callee.list", "registration.callee.list"),
                    Map.entry("wamp.callee.list", "registration.callee.list"));

    private ProcedureNameResolver() {}

    /**
     * Returns the canonical name without its prefix, or empty if the URI has no management prefix.
     */
    static Optional<String> of(String uri) {
        if (uri.startsWith(REFLECTION_PREFIX)) {
            return Optional.of(uri);
        }
        return PREFIXES.stream()
                .filter(uri::startsWith)
                .findFirst()
                .map(prefix -> canonicalize(uri.substring(prefix.length())));
    }

    private static String canonicalize(String name) {
        String mapped = LEGACY_ALIASES.get(name);
        if (mapped != null) {
            return mapped;
        }
        if (name.startsWith(SECURITY)) {
            return toNounVerb(name.substring(SECURITY.length()), "");
        }
        return name.startsWith(GATEWAY)
                ? toNounVerb(name.substring(GATEWAY.length()), "oauth2.")
                : name;
    }

    /**
     * Converts legacy names such as {@code find_user} and {@code list_users} to {@code user.get}
     * and {@code user.list}.
     */
    private static String toNounVerb(String name, String namespace) {
        int end = name.indexOf('_');
        if (end < 0) {
            return name;
        }
        String verb = name.substring(0, end);
        String noun = name.substring(end + 1);
        return switch (verb) {
            case "find", "fetch" -> namespace + noun + ".get";
            case "list" -> namespace + noun.replaceFirst("s$", "") + ".list";
            default -> namespace + noun + "." + verb;
        };
    }
}
