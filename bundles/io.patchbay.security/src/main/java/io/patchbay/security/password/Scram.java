package io.patchbay.security.password;

import io.patchbay.support.crypto.Hashes;

/**
 * Derives the SCRAM keys from a salted password. Specification: "Data Stored on the Server" of
 * WAMP-SCRAM.
 */
final class Scram {
    private Scram() {}

    static byte[] storedKey(byte[] saltedPassword) {
        return Hashes.sha256(Hashes.hmacSha256(saltedPassword, "Client Key"));
    }

    static byte[] serverKey(byte[] saltedPassword) {
        return Hashes.hmacSha256(saltedPassword, "Server Key");
    }
}
