package io.patchbay.identity.oidcclient;

import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.openid.connect.sdk.Nonce;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;

import java.util.Base64;
import java.util.Map;
import java.util.Optional;

/**
 * The state of a login in progress. It is stored in a cookie so that any node can handle the
 * callback. Tampering with it affects only that browser's login.
 *
 * @param state the CSRF token that binds the callback to this login (RFC 6749, section 10.12)
 * @param nonce the nonce expected in the ID token
 * @param verifier the PKCE code verifier (RFC 7636)
 * @param target the path to redirect to after login
 * @param startedAt in milliseconds since the epoch
 */
record PendingLogin(
        String provider,
        State state,
        Nonce nonce,
        CodeVerifier verifier,
        String target,
        long startedAt) {
    private static final Base64.Encoder ENCODER = Base64.getUrlEncoder().withoutPadding();
    private static final int RANDOM_BYTES = 16;

    static PendingLogin begin(String provider, String target) {
        return new PendingLogin(
                provider,
                new State(RANDOM_BYTES),
                new Nonce(RANDOM_BYTES),
                new CodeVerifier(),
                target,
                System.currentTimeMillis());
    }

    /** Encodes all but the state, which is part of the cookie's name. */
    String encode() {
        return ENCODER.encodeToString(
                Json.write(
                        Map.of(
                                "provider", provider,
                                "nonce", nonce.getValue(),
                                "verifier", verifier.getValue(),
                                "target", target,
                                "at", startedAt)));
    }

    /** Decodes a cookie value, or returns empty if it is malformed. */
    static Optional<PendingLogin> decode(String state, String text) {
        try {
            var json =
                    ConfigReader.of("cookie", Json.readSmall(Base64.getUrlDecoder().decode(text)));
            return Optional.of(
                    new PendingLogin(
                            json.getString("provider"),
                            new State(state),
                            new Nonce(json.getString("nonce")),
                            new CodeVerifier(json.getString("verifier")),
                            json.getString("target"),
                            json.get("at").asLong()));
        } catch (InvalidJsonException | RuntimeException e) {
            return Optional.empty();
        }
    }
}
