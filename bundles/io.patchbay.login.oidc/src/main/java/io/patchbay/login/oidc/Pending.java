package io.patchbay.login.oidc;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.json.InvalidJson;
import io.patchbay.json.Json;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;

/**
 * A login that a browser has begun. The browser keeps it in a cookie, so that it may come back to
 * another node; what it could change there concerns nobody but itself.
 *
 * @param state proves that the browser comes back from where it was sent (RFC 6749 section 10.12)
 * @param nonce is in the ID token that was made for this login
 * @param verifier by which the code is redeemed (RFC 7636)
 * @param target where the browser goes then
 */
record Pending(String provider, String state, String nonce, String verifier, String target) {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final Base64.Encoder ENCODER = Base64.getUrlEncoder().withoutPadding();

    static Pending begin(String provider, String target) {
        return new Pending(provider, random(), random(), random(), target);
    }

    static String random() {
        byte[] bytes = new byte[32];
        RANDOM.nextBytes(bytes);
        return ENCODER.encodeToString(bytes);
    }

    /** What the provider learns of the verifier. */
    String challenge() {
        try {
            byte[] ascii = verifier.getBytes(StandardCharsets.US_ASCII);
            return ENCODER.encodeToString(MessageDigest.getInstance("SHA-256").digest(ascii));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // each Java has that
        }
    }

    String text() {
        return ENCODER.encodeToString(
                Json.write(
                        Map.of(
                                "provider", provider,
                                "state", state,
                                "nonce", nonce,
                                "verifier", verifier,
                                "target", target)));
    }

    /** Empty if it is none. */
    static Optional<Pending> read(String text, HttpRequest request) {
        try {
            if (Json.readUntrusted(Base64.getUrlDecoder().decode(text)) instanceof Map<?, ?> said) {
                return Optional.of(
                        new Pending(
                                String.valueOf(said.get("provider")),
                                String.valueOf(said.get("state")),
                                String.valueOf(said.get("nonce")),
                                String.valueOf(said.get("verifier")),
                                target(String.valueOf(said.get("target")), request)));
            }
        } catch (InvalidJson | IllegalArgumentException e) {
            return Optional.empty();
        }
        return Optional.empty();
    }

    /** A page of this site, so that nobody is lured elsewhere by a link that begins here. */
    static String target(String wanted, HttpRequest request) {
        String origin = request.target().origin();
        String path = wanted.startsWith(origin + "/") ? wanted.substring(origin.length()) : wanted;
        boolean isLocal =
                path.startsWith("/")
                        && !path.startsWith("//")
                        && path.chars().allMatch(c -> c > ' ' && c < 0x7f && c != '\\');
        return isLocal ? path : "/";
    }
}
