package io.patchbay.support.crypto;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.spec.NamedParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;

/** Ed25519 signatures (RFC 8032) with the JDK. Thread-safe. */
public final class Ed25519 {
    public static final int KEY_BYTES = 32;
    public static final int SIGNATURE_BYTES = 64;

    /** The DER prefix that turns a raw key into an X.509 SubjectPublicKeyInfo (RFC 8410). */
    private static final byte[] X509_PREFIX = HexFormat.of().parseHex("302a300506032b6570032100");

    private Ed25519() {}

    /** Returns the raw public key of a private key of {@link #KEY_BYTES} bytes. */
    public static byte[] publicKey(byte[] privateKey) {
        byte[] encoded = keyPair(privateKey).getPublic().getEncoded();
        return Arrays.copyOfRange(encoded, X509_PREFIX.length, encoded.length);
    }

    /** Signs a message with a private key of {@link #KEY_BYTES} bytes. */
    public static byte[] sign(byte[] privateKey, byte[] message) {
        try {
            Signature signature = Signature.getInstance("Ed25519");
            signature.initSign(keyPair(privateKey).getPrivate());
            signature.update(message);
            return signature.sign();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * The JDK derives a public key only while it generates a pair, so the private key is supplied
     * as its random input.
     */
    private static KeyPair keyPair(byte[] privateKey) {
        var seed =
                new SecureRandom() {
                    private static final long serialVersionUID = 1;

                    @Override
                    public void nextBytes(byte[] bytes) {
                        ByteBuffer.wrap(privateKey).get(bytes);
                    }
                };
        try {
            var generator = KeyPairGenerator.getInstance("Ed25519");
            generator.initialize(NamedParameterSpec.ED25519, seed);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Decodes a raw public key, or returns empty if it is invalid. */
    public static Optional<PublicKey> decodeKey(byte[] rawKey) {
        if (rawKey.length != KEY_BYTES) {
            return Optional.empty();
        }
        byte[] encoded = Arrays.copyOf(X509_PREFIX, X509_PREFIX.length + KEY_BYTES);
        System.arraycopy(rawKey, 0, encoded, X509_PREFIX.length, KEY_BYTES);
        try {
            var spec = new X509EncodedKeySpec(encoded);
            return Optional.of(KeyFactory.getInstance("Ed25519").generatePublic(spec));
        } catch (GeneralSecurityException e) {
            return Optional.empty();
        }
    }

    /** Verifies a signature with a raw public key. Returns {@code false} if either is malformed. */
    public static boolean verify(byte[] rawKey, byte[] message, byte[] signature) {
        return decodeKey(rawKey).filter(key -> verify(key, message, signature)).isPresent();
    }

    /** Verifies a signature. Returns {@code false} if it is malformed. */
    public static boolean verify(PublicKey key, byte[] message, byte[] signature) {
        try {
            Signature verifier = Signature.getInstance("Ed25519");
            verifier.initVerify(key);
            verifier.update(message);
            return verifier.verify(signature);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }
}
