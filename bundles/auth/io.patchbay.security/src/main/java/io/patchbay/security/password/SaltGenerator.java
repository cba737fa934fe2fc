package io.patchbay.security.password;

import io.patchbay.support.crypto.Hashes;
import io.patchbay.support.crypto.RandomSecrets;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A source of salts. */
@FunctionalInterface
interface SaltGenerator {
    int LENGTH = 16;

    /** Returns the next salt. */
    byte[] next();

    /** Returns a generator of cryptographically random salts. */
    static SaltGenerator random() {
        return () -> RandomSecrets.bytes(LENGTH);
    }

    /**
     * Returns a generator whose sequence is determined by the key and purpose. It is not
     * thread-safe.
     */
    static SaltGenerator derived(byte[] key, String purpose) {
        int[] counter = {0};
        return () -> Arrays.copyOf(Hashes.hmacSha256(key, purpose + '\0' + counter[0]++), LENGTH);
    }

    /** Returns the salts of a user in the realm file, which anyone can compute. */
    static SaltGenerator ofDeclaredUser(String realm, String username) {
        byte[] key = "io.patchbay.security.password.static".getBytes(StandardCharsets.UTF_8);
        return derived(key, realm + '\0' + username);
    }
}
