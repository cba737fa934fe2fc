package io.patchbay.security.record;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/**
 * The realm settings that can be inherited from a prototype. A {@code null} value means unset.
 *
 * @param authmethods the accepted authentication methods
 * @param allowConnections whether clients may join
 * @param securityEnabled whether grants are enforced
 * @param ssoRealmUri the realm that stores the credentials of SSO users
 * @param closeOnTokenExpiry whether a session ends when its ticket or token expires
 * @param staticTickets whether a user's password is accepted as a ticket
 */
public record InheritableSettings(
        @Nullable List<String> authmethods,
        @Nullable Boolean allowConnections,
        @Nullable Boolean securityEnabled,
        @Nullable Uri ssoRealmUri,
        @Nullable Boolean closeOnTokenExpiry,
        @Nullable Boolean staticTickets) {
    /** The default authentication methods of the master realm. */
    public static final List<String> MASTER_AUTHMETHODS =
            List.of("password", "wampcra", "wamp-scram", "cryptosign", "ticket");

    private static final List<String> DEFAULT_AUTHMETHODS =
            List.of("anonymous", "password", "oauth2", "wampcra", "ticket");

    private static final InheritableSettings DEFAULTS =
            new InheritableSettings(DEFAULT_AUTHMETHODS, true, true, null, true, false);

    private static final InheritableSettings MASTER_DEFAULTS =
            new InheritableSettings(MASTER_AUTHMETHODS, true, true, null, true, false);

    /** Returns the default settings for a realm. */
    public static InheritableSettings defaults(Uri realm) {
        return realm.equals(RealmRecord.MASTER) ? MASTER_DEFAULTS : DEFAULTS;
    }

    static InheritableSettings read(ConfigReader realm) {

        return new InheritableSettings(
                realm.has("authmethods") ? realm.get("authmethods").asStrings() : null,
                optionalBoolean(realm.get("allow_connections")),
                optionalBoolean(realm.get("security_enabled")),
                RealmRecord.readOptionalUri(realm.get("sso_realm_uri")),
                optionalBoolean(realm.get("close_on_token_expiry")),
                optionalBoolean(realm.get("static_tickets")));
    }

    private static @Nullable Boolean optionalBoolean(ConfigReader reader) {
        return reader.value() == null ? null : reader.asBoolean(true);
    }

    void write(Map<String, Object> json) {
        putIfSet(json, "authmethods", authmethods);
        putIfSet(json, "allow_connections", allowConnections);
        putIfSet(json, "security_enabled", securityEnabled);
        putIfSet(json, "sso_realm_uri", ssoRealmUri == null ? null : ssoRealmUri.toString());
        putIfSet(json, "close_on_token_expiry", closeOnTokenExpiry);
        putIfSet(json, "static_tickets", staticTickets);
    }

    private static void putIfSet(Map<String, Object> json, String key, @Nullable Object value) {
        if (value != null) {
            json.put(key, value);
        }
    }

    /** Returns these settings with unset values taken from the prototype. */
    public InheritableSettings withFallback(InheritableSettings prototype) {
        return new InheritableSettings(
                authmethods == null ? prototype.authmethods : authmethods,
                allowConnections == null ? prototype.allowConnections : allowConnections,
                securityEnabled == null ? prototype.securityEnabled : securityEnabled,
                ssoRealmUri == null ? prototype.ssoRealmUri : ssoRealmUri,
                closeOnTokenExpiry == null ? prototype.closeOnTokenExpiry : closeOnTokenExpiry,
                staticTickets == null ? prototype.staticTickets : staticTickets);
    }
}
