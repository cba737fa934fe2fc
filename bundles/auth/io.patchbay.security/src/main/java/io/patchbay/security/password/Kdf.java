package io.patchbay.security.password;

import java.security.GeneralSecurityException;
import java.util.Optional;
import java.util.stream.Stream;

import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * The deliberately slow functions that derive keys from passwords. Specification: "Key Derivation
 * Functions".
 */
public enum Kdf {
    /** Argon2id, which is memory-hard and thus resists attacks with specialized hardware. */
    ARGON2ID("argon2id13", new Range(2, 1, 100), new Range(19_456, 8, 1 << 20)),
    /** PBKDF2 with HMAC-SHA256. */
    PBKDF2("pbkdf2", new Range(600_000, 4096, 10_000_000), new Range(0, 0, 0));

    /** The length of a derived key. */
    static final int KEY_BYTES = 32;

    private final String wireName;
    private final Range iterations;
    private final Range memoryKib;

    /** The default and the inclusive limits of a cost parameter. */
    public record Range(int defaultValue, int min, int max) {}

    Kdf(String wireName, Range iterations, Range memoryKib) {
        this.wireName = wireName;
        this.iterations = iterations;
        this.memoryKib = memoryKib;
    }

    byte[] derive(String password, byte[] salt, int iterations, int memoryKib) {
        return switch (this) {
            case ARGON2ID -> Argon2.hash(password, salt, iterations, memoryKib);
            case PBKDF2 -> pbkdf2(password, salt, iterations);
        };
    }

    /** Returns the name used in {@code CHALLENGE.Details.kdf} of WAMP-SCRAM. */
    public String wireName() {
        return wireName;
    }

    public static Optional<Kdf> of(String wireName) {
        return Stream.of(values()).filter(kdf -> kdf.wireName.equals(wireName)).findFirst();
    }

    public Range iterations() {
        return iterations;
    }

    public Range memoryKib() {
        return memoryKib;
    }

    static byte[] pbkdf2(String password, byte[] salt, int iterations) {
        return pbkdf2(password, salt, iterations, KEY_BYTES);
    }

    static byte[] pbkdf2(String password, byte[] salt, int iterations, int keyBytes) {
        var spec = new PBEKeySpec(password.toCharArray(), salt, iterations, keyBytes * 8);
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(spec)
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e); // available in every JDK
        } finally {
            spec.clearPassword();
        }
    }
}
