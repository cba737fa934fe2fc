package io.patchbay.support.crypto;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;

/** Generates keys, nonces and tokens with a {@link SecureRandom}, and checks them. Thread-safe. */
public final class RandomSecrets {
    private static final SecureRandom RANDOM = new SecureRandom();

    private RandomSecrets() {}

    public static byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        RANDOM.nextBytes(bytes);
        return bytes;
    }

    /** Returns the given number of random bytes, encoded as base64url without padding. */
    public static String base64Url(int bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes(bytes));
    }

    /** Compares in constant time. An empty secret counts as missing, and matches nothing. */
    public static boolean matches(String secret, String presented) {
        return !secret.isEmpty()
                && MessageDigest.isEqual(secret.getBytes(UTF_8), presented.getBytes(UTF_8));
    }
}
