package io.patchbay.api.auth;

import java.util.Arrays;

/**
 * A user's shared secret for WAMP-CRA, derived from the password by PBKDF2 with SHA-256.
 *
 * @param salt the salt as sent to the client
 * @param iterations the PBKDF2 iteration count
 * @param keyLength the length of the derived key in bytes
 * @param secret the HMAC key, which is the Base64 encoding of the derived key
 */
public record CraKey(String salt, int iterations, int keyLength, byte[] secret) {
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
