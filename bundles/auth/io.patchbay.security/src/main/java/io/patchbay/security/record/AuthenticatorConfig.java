package io.patchbay.security.record;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The dynamic authenticator of one authentication method.
 *
 * @param realm the realm in which the procedure is registered, or {@code null} for the client's
 * @param defaultRole the role of a client for which the procedure returns none, or {@code null}
 * @param allowsStoredUsers whether stored credentials take precedence over the procedure
 * @param listeners the listeners whose clients the procedure authenticates; empty for all
 */
public record AuthenticatorConfig(
        Uri procedure,
        @Nullable Uri realm,
        @Nullable String defaultRole,
        boolean allowsStoredUsers,
        List<String> listeners) {

    /**
     * Rejects unknown keys in the authenticators of a submitted realm. A stored one may have them.
     */
    public static void rejectUnknownKeys(ConfigReader realm) {
        ConfigReader byMethod = realm.get("dynamic_authenticators");
        byMethod.asMap()
                .forEach(
                        (method, config) -> {
                            if (config instanceof Map) {
                                byMethod.get(method)
                                        .rejectUnknownKeys(
                                                Set.of(
                                                        "procedure",
                                                        "realm",
                                                        "default_role",
                                                        "stored_users",
                                                        "listeners"));
                            }
                        });
    }

    /** Parses a procedure URI, or an object with the procedure and further settings. */
    static AuthenticatorConfig read(ConfigReader reader) {
        if (!(reader.value() instanceof Map)) {
            return new AuthenticatorConfig(
                    DynamicAuthConfig.procedure(reader), null, null, true, List.of());
        }

        if (List.of().equals(reader.value("listeners"))) {
            throw reader.invalid("listeners", "at least one listener, or no value for all");
        }
        return new AuthenticatorConfig(
                DynamicAuthConfig.procedure(reader.get("procedure")),
                RealmRecord.readOptionalUri(reader.get("realm")),
                reader.has("default_role") ? reader.get("default_role").asString() : null,
                reader.get("stored_users").asBoolean(true),
                reader.get("listeners").optionalItems("an array of listener names").stream()
                        .map(SourceRecord::listener)
                        .toList());
    }

    public boolean appliesTo(String listener) {
        return listeners.isEmpty() || listeners.contains(listener);
    }

    /** Returns the realm in which the procedure is called for clients of the given realm. */
    public Uri hostRealm(Uri clientRealm) {
        return Objects.requireNonNullElse(realm, clientRealm);
    }

    Object toJson() {
        if (realm == null && defaultRole == null && allowsStoredUsers && listeners.isEmpty()) {
            return procedure.toString();
        }
        var json = new LinkedHashMap<String, Object>();
        json.put("procedure", procedure.toString());
        if (realm != null) {
            json.put("realm", realm.toString());
        }
        if (defaultRole != null) {
            json.put("default_role", defaultRole);
        }
        json.put("stored_users", allowsStoredUsers);
        if (!listeners.isEmpty()) {
            json.put("listeners", listeners);
        }
        return json;
    }
}
