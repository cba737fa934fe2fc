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
    ARGON2ID("argon2id13", 2, 1, 100, 19_456, 8, 1 << 20) {
        @Override
        byte[] derive(String password, byte[] salt, int iterations, int memoryKib) {
            return Argon2.hash(password, salt, iterations, memoryKib);
        }
    },
    /** PBKDF2 with HMAC-SHA256. */
    PBKDF2("pbkdf2", 600_000, 4096, 10_000_000, 0, 0, 0) {
        @Override
        byte[] derive(String password, byte[] salt, int iterations, int memoryKib) {
            return pbkdf2(password, salt, iterations);
        }
    };

    /** The length of a derived key. */
    static final int KEY_BYTES = 32;

    private final String wireName;
    private final int defaultIterations;
    private final int minIterations;
    private final int maxIterations;
    private final int defaultMemoryKib;
    private final int minMemoryKib;
    private final int maxMemoryKib;

    Kdf(
            String wireName,
            int defaultIterations,
            int minIterations,
            int maxIterations,
            int defaultMemoryKib,
            int minMemoryKib,
            int maxMemoryKib) {
        this.wireName = wireName;
        this.defaultIterations = defaultIterations;
        this.minIterations = minIterations;
        this.maxIterations = maxIterations;
        this.defaultMemoryKib = defaultMemoryKib;
        this.minMemoryKib = minMemoryKib;
        this.maxMemoryKib = maxMemoryKib;
    }

    abstract byte[] derive(String password, byte[] salt, int iterations, int memoryKib);

    /** Returns the name used in {@code CHALLENGE.Details.kdf} of WAMP-SCRAM. */
    public String wireName() {
        return wireName;
    }

    public static Optional<Kdf> of(String wireName) {
        return Stream.of(values()).filter(kdf -> kdf.wireName.equals(wireName)).findFirst();
    }

    public int defaultIterations() {
        return defaultIterations;
    }

    public int minIterations() {
        return minIterations;
    }

    public int maxIterations() {
        return maxIterations;
    }

    public int defaultMemoryKib() {
        return defaultMemoryKib;
    }

    public int minMemoryKib() {
        return minMemoryKib;
    }

    public int maxMemoryKib() {
        return maxMemoryKib;
    }

    private static byte[] pbkdf2(String password, byte[] salt, int iterations) {
        var spec = new PBEKeySpec(password.toCharArray(), salt, iterations, KEY_BYTES * 8);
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
