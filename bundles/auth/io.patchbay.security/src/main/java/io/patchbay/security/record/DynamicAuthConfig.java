package io.patchbay.security.record;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The dynamic authenticators and authorizers of a realm.
 *
 * @param authenticators the authenticators by authentication method
 * @param sharedAuthenticators for procedures of this realm, the other realms that may use them as
 *     authenticators
 * @param authorizer the procedure that must also approve granted actions, or {@code null} for none
 * @param roleAuthorizers the procedures that must do so for one role, by normalized role name
 */
public record DynamicAuthConfig(
        Map<String, AuthenticatorConfig> authenticators,
        Map<Uri, Set<Uri>> sharedAuthenticators,
        @Nullable Uri authorizer,
        Map<String, Uri> roleAuthorizers) {

    private static final String AUTHENTICATORS = "dynamic_authenticators";
    private static final String SHARED_AUTHENTICATORS = "shared_authenticators";
    private static final String AUTHORIZER = "dynamic_authorizer";
    private static final String ROLE_AUTHORIZERS = "role_authorizers";

    private static final List<String> METHODS =
            List.of(
                    "anonymous",
                    "cryptosign",
                    "password",
                    "ticket",
                    "tls",
                    "wamp-scram",
                    "wampcra");

    public DynamicAuthConfig {
        authenticators = Map.copyOf(authenticators);
        sharedAuthenticators = Map.copyOf(sharedAuthenticators);
        roleAuthorizers = Collections.unmodifiableMap(new TreeMap<>(roleAuthorizers));
    }

    static DynamicAuthConfig read(ConfigReader realm) {
        return new DynamicAuthConfig(
                readAuthenticators(realm.get(AUTHENTICATORS)),
                readSharedAuthenticators(realm.get(SHARED_AUTHENTICATORS)),
                realm.has(AUTHORIZER) ? procedure(realm.get(AUTHORIZER)) : null,
                readRoleAuthorizers(realm.get(ROLE_AUTHORIZERS)));
    }

    private static Map<String, AuthenticatorConfig> readAuthenticators(ConfigReader object) {
        var byMethod = new HashMap<String, AuthenticatorConfig>();
        for (String method : object.asMap().keySet()) {
            if (!METHODS.contains(method)) {
                String supported = String.join(", ", METHODS);
                throw object.get(method)
                        .invalid(
                                "no value (dynamic authenticators support only " + supported + ")");
            }
            byMethod.put(method, AuthenticatorConfig.read(object.get(method)));
        }
        return byMethod;
    }

    private static Map<Uri, Set<Uri>> readSharedAuthenticators(ConfigReader object) {
        var byProcedure = new HashMap<Uri, Set<Uri>>();
        for (String name : object.asMap().keySet()) {
            ConfigReader realms = object.get(name);
            byProcedure.put(
                    procedure(name, realms),
                    realms.optionalItems("an array of realm URIs").stream()
                            .map(RealmRecord::readUri)
                            .collect(Collectors.toUnmodifiableSet()));
        }
        return byProcedure;
    }

    private static Map<String, Uri> readRoleAuthorizers(ConfigReader object) {
        var byRole = new HashMap<String, Uri>();
        for (String name : object.asMap().keySet()) {
            ConfigReader procedure = object.get(name);
            String role = PrincipalNames.normalize(name);
            if (role.equals(PrincipalNames.ALL) || RoleNameFormat.isQualified(role)) {
                throw procedure.invalid("no value (the key must be a group name or \"anonymous\")");
            }
            if (byRole.put(role, procedure(procedure)) != null) {
                throw procedure.invalid("no value (the role is listed twice)");
            }
        }
        return byRole;
    }

    static Uri procedure(ConfigReader reader) {
        return procedure(reader.asString(), reader);
    }

    private static Uri procedure(String name, ConfigReader position) {
        Uri uri = Uri.of(name);
        if (!uri.isValid(UriRule.LOOSE) || uri.isReserved()) {
            throw position.invalid("the URI of a procedure, such as \"com.example.authenticate\"");
        }
        return uri;
    }

    /** Returns whether another realm may use a procedure of this realm as an authenticator. */
    public boolean shares(Uri procedure, Uri clientRealm) {
        return sharedAuthenticators.getOrDefault(procedure, Set.of()).contains(clientRealm);
    }

    /** Returns whether an authenticator is registered in the given other realm. */
    public boolean dependsOn(Uri realm) {
        return authenticators.values().stream()
                .anyMatch(config -> Objects.equals(realm, config.realm()));
    }

    void write(Map<String, Object> json) {
        write(json, AUTHENTICATORS, authenticators, AuthenticatorConfig::toJson);
        write(
                json,
                SHARED_AUTHENTICATORS,
                sharedAuthenticators,
                realms -> realms.stream().map(Uri::toString).sorted().toList());
        if (authorizer != null) {
            json.put(AUTHORIZER, authorizer.toString());
        }
        write(json, ROLE_AUTHORIZERS, roleAuthorizers, Uri::toString);
    }

    private static <V> void write(
            Map<String, Object> json,
            String field,
            Map<?, V> entries,
            Function<V, Object> encoder) {
        if (!entries.isEmpty()) {
            var object = new TreeMap<String, Object>();
            entries.forEach((key, value) -> object.put(key.toString(), encoder.apply(value)));
            json.put(field, object);
        }
    }
}
