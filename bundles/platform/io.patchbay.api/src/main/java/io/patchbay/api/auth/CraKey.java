package io.patchbay.api.auth;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A user's shared secret for WAMP-CRA, derived from the password by PBKDF2 with SHA-256. An
 * unsalted key is the password itself.
 *
 * @param salt the salt as sent to the client
 * @param iterations the PBKDF2 iteration count
 * @param keyLength the length of the derived key in bytes
 * @param secret the HMAC key, which is the Base64 encoding of the derived key
 */
public record CraKey(String salt, int iterations, int keyLength, byte[] secret) {
    /** Returns a key that the client uses without derivation. */
    public static CraKey unsalted(String secret) {
        return new CraKey("", 0, 0, secret.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns whether the client must derive the key with the salt and parameters. */
    public boolean isSalted() {
        return iterations > 0;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof CraKey key
                && salt.equals(key.salt)
                && iterations == key.iterations
                && keyLength == key.keyLength
                && Arrays.equals(secret, key.secret);
    }

    @Override
    public int hashCode() {
        return salt.hashCode();
    }

    /** Returns a description that omits the secret. */
    @Override
    public String toString() {
        return "CraKey[salt=" + salt + ", iterations=" + iterations + "]";
    }
}
