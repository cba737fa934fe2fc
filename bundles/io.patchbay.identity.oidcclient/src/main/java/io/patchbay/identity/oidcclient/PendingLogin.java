package io.patchbay.identity.oidcclient;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.support.crypto.Hashes;
import io.patchbay.support.crypto.RandomSecrets;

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
 */
record PendingLogin(String provider, String state, String nonce, String verifier, String target) {
    private static final Base64.Encoder ENCODER = Base64.getUrlEncoder().withoutPadding();

    static PendingLogin begin(String provider, String target) {
        return new PendingLogin(provider, randomToken(), randomToken(), randomToken(), target);
    }

    static String randomToken() {
        return RandomSecrets.base64Url(32);
    }

    /** Returns the S256 PKCE code challenge. */
    String challenge() {
        return Hashes.pkceChallenge(verifier);
    }

    String encode() {
        return ENCODER.encodeToString(
                Json.write(
                        Map.of(
                                "provider", provider,
                                "state", state,
                                "nonce", nonce,
                                "verifier", verifier,
                                "target", target)));
    }

    /** Decodes a cookie value, or returns empty if it is malformed. */
    static Optional<PendingLogin> decode(String text, HttpRequest request) {
        try {
            if (Json.readUntrusted(Base64.getUrlDecoder().decode(text)) instanceof Map<?, ?> json) {
                return Optional.of(
                        new PendingLogin(
                                String.valueOf(json.get("provider")),
                                String.valueOf(json.get("state")),
                                String.valueOf(json.get("nonce")),
                                String.valueOf(json.get("verifier")),
                                sanitizeTarget(String.valueOf(json.get("target")), request)));
            }
        } catch (InvalidJsonException | IllegalArgumentException e) {
            return Optional.empty();
        }
        return Optional.empty();
    }

    /** Returns the path of a same-origin URI, or {@code /} otherwise, to prevent open redirects. */
    static String sanitizeTarget(String requestedUri, HttpRequest request) {
        String origin = request.target().origin();
        String path =
                requestedUri.startsWith(origin + "/")
                        ? requestedUri.substring(origin.length())
                        : requestedUri;
        boolean isLocal =
                path.startsWith("/")
                        && !path.startsWith("//")
                        && path.chars().allMatch(c -> c > ' ' && c < 0x7f && c != '\\');
        return isLocal ? path : "/";
    }
}
