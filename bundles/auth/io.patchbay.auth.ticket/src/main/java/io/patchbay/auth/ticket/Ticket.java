package io.patchbay.auth.ticket;

import io.patchbay.api.auth.TokenKind;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.spi.token.TokenKey;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The claims of a ticket. Their names are compatible with Bondy clients.
 *
 * @param authrealm the signing realm, which is the SSO realm for an SSO ticket
 * @param authid the user
 * @param authmethod the authentication method of the requesting session
 * @param issuedBy the authid of the requesting session
 * @param requestedIn the realm of the requesting session if this is an SSO ticket, or else null
 * @param issuedAt the issue time, in epoch seconds
 * @param expiresAt the expiry time, in epoch seconds
 * @param roles the roles of a federated user; empty for a user of the realm
 */
public record Ticket(
        String id,
        Uri authrealm,
        String authid,
        String authmethod,
        String issuedBy,
        @Nullable Uri requestedIn,
        long issuedAt,
        long expiresAt,
        TicketScope scope,
        String kid,
        List<String> roles) {
    /** The {@code authmethod} of a ticket from a federated login, and of those derived from it. */
    static final String FEDERATED_AUTHMETHOD = "oidcrp";

    private static final String ROLES = "roles";
    private static final String REQUESTED_IN = "requested_in";

    static Ticket read(ConfigReader claims) {
        return new Ticket(
                claims.get("id").asString(),
                Uri.of(claims.get("authrealm").asString()),
                claims.get("authid").asString(),
                claims.get("authmethod").asString(),
                claims.get("issued_by").asString(),
                claims.has(REQUESTED_IN) ? Uri.of(claims.get(REQUESTED_IN).asString()) : null,
                claims.get("issued_at").asLong(),
                claims.get("expires_at").asLong(),
                TicketScope.read(claims.get("scope")),
                claims.get("kid").asString(),
                claims.has(ROLES) ? claims.get(ROLES).asStrings() : List.of());
    }

    /**
     * Returns the part that is signed. The roles are only stored, because hundreds of them would
     * not fit into a cookie.
     */
    Ticket withoutRoles() {
        return new Ticket(
                id,
                authrealm,
                authid,
                authmethod,
                issuedBy,
                requestedIn,
                issuedAt,
                expiresAt,
                scope,
                kid,
                List.of());
    }

    /** Returns the claims as a JSON object. */
    public Map<String, Object> claims() {
        var claims = new LinkedHashMap<String, Object>();
        claims.put("id", id);
        claims.put("authrealm", authrealm.toString());
        claims.put("authid", authid);
        claims.put("authmethod", authmethod);
        claims.put("issued_by", issuedBy);
        if (requestedIn != null) {
            claims.put(REQUESTED_IN, requestedIn.toString());
        }
        claims.put("issued_at", issuedAt);
        claims.put("expires_at", expiresAt);
        claims.put("scope", scope.toJson());
        claims.put("kid", kid);
        if (!roles.isEmpty()) {
            claims.put(ROLES, roles);
        }
        return claims;
    }

    /** The key names the requesting realm, so that it is charged for the tombstone too. */
    TokenKey key() {
        return new TokenKey(
                TokenKind.TICKET,
                authrealm,
                authid,
                List.of(
                        Objects.requireNonNullElse(scope.clientId(), ""),
                        Objects.requireNonNullElse(scope.deviceId(), ""),
                        Objects.toString(requestedIn, "")));
    }
}
