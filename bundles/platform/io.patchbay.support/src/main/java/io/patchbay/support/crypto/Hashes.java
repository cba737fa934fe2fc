package io.patchbay.support.crypto;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.zip.CRC32C;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Hashes that every JDK provides. Thread-safe. */
public final class Hashes {
    private static final String HMAC = "HmacSHA256";

    private Hashes() {}

    public static byte[] sha256(byte[] data) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(data);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the CRC-32C of the given range, which detects damage but no tampering. */
    public static int crc32c(byte[] data, int offset, int length) {
        var checksum = new CRC32C();
        checksum.update(data, offset, length);
        return (int) checksum.getValue();
    }

    /** Returns the S256 code challenge of a PKCE code verifier (RFC 7636, section 4.2). */
    public static String pkceChallenge(String verifier) {
        byte[] hash = sha256(verifier.getBytes(StandardCharsets.US_ASCII));
        return Base64.getUrlEncoder().withoutPadding().encodeToString(hash);
    }

    /** Returns the HMAC of the UTF-8 encoding of a text. The key must not be empty. */
    public static byte[] hmacSha256(byte[] key, String text) {
        return newHmacSha256(key).doFinal(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Creates an initialized MAC for input in several parts. The key must not be empty. */
    public static Mac newHmacSha256(byte[] key) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(key, HMAC));
            return mac;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
