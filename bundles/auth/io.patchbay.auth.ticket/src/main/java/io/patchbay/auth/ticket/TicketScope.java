package io.patchbay.auth.ticket;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;

/**
 * The scope of a ticket. A user has at most one ticket per scope and requesting realm.
 *
 * @param realm the realm in which it is valid, or {@code null} for all realms that share the SSO
 *     user
 * @param clientId the client application, or {@code null} for any
 * @param deviceId the device, or {@code null} for any
 */
public record TicketScope(
        @Nullable Uri realm, @Nullable String clientId, @Nullable String deviceId) {
    /** The URI prefix of the resources that represent ticket scopes in grants. */
    public static final String RESOURCE_PREFIX = "bondy.ticket.scope.";

    private static final String REALM = "realm";
    private static final String CLIENT = "client_id";
    private static final String DEVICE = "device_id";

    static TicketScope read(ConfigReader json) {

        String realm = optionalString(json.get(REALM));
        return new TicketScope(
                realm == null ? null : Uri.of(realm),
                optionalString(json.get(CLIENT)),
                optionalString(json.get(DEVICE)));
    }

    private static @Nullable String optionalString(ConfigReader reader) {
        return reader.value() == null ? null : reader.asString();
    }

    @SuppressWarnings("NullAway") // JSON values may be null
    public Map<String, Object> toJson() {
        var json = new HashMap<String, Object>();
        json.put(REALM, realm == null ? null : realm.toString());
        json.put(CLIENT, clientId);
        json.put(DEVICE, deviceId);
        return json;
    }

    /**
     * Returns the resource on which permission is required to issue or revoke a ticket with this
     * scope.
     */
    public Uri resource() {
        String realmScope = realm == null ? "sso" : "local";
        return Uri.of(RESOURCE_PREFIX + (clientId == null ? realmScope : "client_" + realmScope));
    }
}
