package io.patchbay.security.token;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.security.key.SigningKey;
import io.patchbay.security.record.JsonTree;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A JSON Web Signature in compact serialization (RFC 7515). Its claims and key ID are untrusted
 * until verified with {@link #isSignedBy}. Immutable.
 */
public final class Jws {
    private static final int MAX_TOKEN_LENGTH = 16 << 10;
    private static final Base64.Encoder ENCODER = Base64.getUrlEncoder().withoutPadding();
    private static final Base64.Decoder DECODER = Base64.getUrlDecoder();

    private final String kid;
    private final ConfigReader claims;
    private final byte[] signingInput;
    private final byte[] signature;

    private Jws(String kid, ConfigReader claims, byte[] signingInput, byte[] signature) {
        this.kid = kid;
        this.claims = claims;
        this.signingInput = signingInput;
        this.signature = signature;
    }

    /** Signs the claims. Takes a few hundred microseconds. */
    public static String sign(SigningKey key, Map<String, Object> claims) {
        var header = new LinkedHashMap<String, Object>();
        header.put("alg", SigningKey.ALGORITHM);
        header.put("typ", "JWT");
        header.put("kid", key.kid());
        String signingInput = encode(JsonTree.write(header)) + "." + encode(JsonTree.write(claims));
        return signingInput
                + "."
                + encode(key.sign(signingInput.getBytes(StandardCharsets.US_ASCII)));
    }

    private static String encode(byte[] bytes) {
        return ENCODER.encodeToString(bytes);
    }

    /**
     * Parses an untrusted token without verifying it. Returns empty if it is malformed, too long or
     * not ES256.
     */
    public static Optional<Jws> parse(String token) {
        if (token.length() > MAX_TOKEN_LENGTH) {
            return Optional.empty();
        }
        String[] parts = token.split("\\.", -1);
        if (parts.length != 3) {
            return Optional.empty();
        }
        try {
            ConfigReader header = decodeJson("header", parts[0]);
            if (!header.get("alg").asString().equals(SigningKey.ALGORITHM)) {
                return Optional.empty();
            }
            String signingInput = parts[0] + "." + parts[1];
            return Optional.of(
                    new Jws(
                            header.get("kid").asString(),
                            decodeJson("claims", parts[1]),
                            signingInput.getBytes(StandardCharsets.US_ASCII),
                            DECODER.decode(parts[2])));
        } catch (ConfigException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static ConfigReader decodeJson(String name, String part) {
        return ConfigReader.of(name, JsonTree.readUntrusted(name, DECODER.decode(part)));
    }

    /** Returns the key ID from the header. */
    public String kid() {
        return kid;
    }

    public ConfigReader claims() {
        return claims;
    }

    /** Verifies the signature. Takes a few hundred microseconds. */
    public boolean isSignedBy(SigningKey key) {
        return key.verify(signingInput, signature);
    }
}
