package io.patchbay.auth.oauth2;

import io.patchbay.api.auth.TokenKind;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.spi.token.GrantRotation;
import io.patchbay.spi.token.TokenBinding;
import io.patchbay.spi.token.TokenKey;
import io.patchbay.support.spec.UnknownFields;
import io.patchbay.wamp.Uri;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The stored token grant for a user and client. Contains no usable credentials.
 *
 * @param id the grant ID that identifies the tokens
 * @param device the device that the client named, or else the grant ID; part of the record key
 * @param rotation determines which refresh tokens are valid
 * @param issuedAt the issue time, in seconds since the epoch
 * @param expiresAt the expiry time of the longest-lived token
 * @param isRefreshable whether the grant has a refresh token
 * @param binding the account and roles of the session that authenticated the user
 * @param clientAccount the account ID of the client; empty if unknown
 */
record StoredOAuthGrant(
        String id,
        String username,
        String client,
        String device,
        GrantRotation rotation,
        long issuedAt,
        long expiresAt,
        boolean isRefreshable,
        TokenBinding binding,
        String clientAccount) {

    static StoredOAuthGrant read(ConfigReader json) {
        return new StoredOAuthGrant(
                json.get("id").asString(),
                json.get("username").asString(),
                json.get("client").asString(),
                json.get("device").asString(),
                GrantRotation.read(json),
                json.get("issued_at").asLong(),
                json.get("expires_at").asLong(),
                json.get("refreshable").asBoolean(false),
                TokenBinding.read(json),
                json.get("client_account").asString(""));
    }

    long generation() {
        return rotation.generation();
    }

    Map<String, Object> toJson() {
        Map<String, Object> json = view();
        rotation.write(json);
        binding.write(json);
        json.put("client_account", clientAccount);
        return json;
    }

    /** Like {@link #toJson}, but keeps the fields that a newer release has added to a record. */
    Map<String, Object> toJsonReplacing(ConfigReader stored) {
        read(stored);
        return UnknownFields.carryOver(stored, toJson());
    }

    /** Returns the fields that may be exposed to callers. */
    Map<String, Object> view() {
        var json = new LinkedHashMap<String, Object>();
        json.put("id", id);
        json.put("username", username);
        json.put("client", client);
        json.put("device", device);
        json.put("issued_at", issuedAt);
        json.put("expires_at", expiresAt);
        json.put("refreshable", isRefreshable);
        return json;
    }

    TokenKey key(Uri realm) {
        return new TokenKey(TokenKind.ACCESS_TOKEN, realm, username, List.of(client, device));
    }
}
