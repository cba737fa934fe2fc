package io.patchbay.api.auth;

import java.util.Arrays;

/**
 * The server-side WAMP-SCRAM credentials derived from a password. Specification: "Data Stored on
 * the Server".
 *
 * @param kdf the key derivation function, {@code argon2id13} or {@code pbkdf2}
 * @param iterations the iteration count of the function
 * @param memory the memory cost of the function in KiB, or 0 if it has none
 */
public record ScramKey(
        String kdf, byte[] salt, int iterations, int memory, byte[] storedKey, byte[] serverKey) {
    @Override
    public boolean equals(Object other) {
        return other instanceof ScramKey key
                && kdf.equals(key.kdf)
                && Arrays.equals(salt, key.salt)
                && iterations == key.iterations
                && memory == key.memory
                && Arrays.equals(storedKey, key.storedKey)
                && Arrays.equals(serverKey, key.serverKey);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(salt);
    }

    /** Returns a description that omits the keys. */
    @Override
    public String toString() {
        return "ScramKey[kdf=" + kdf + ", iterations=" + iterations + ", memory=" + memory + "]";
    }
}
