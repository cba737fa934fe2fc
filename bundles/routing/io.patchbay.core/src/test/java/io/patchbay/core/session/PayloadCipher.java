package io.patchbay.core.session;

import io.patchbay.serializer.cbor.CborSerializer;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.format.Format;
import io.patchbay.wamp.format.ValueReader;
import io.patchbay.wamp.format.ValueWriter;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

import javax.crypto.Cipher;
import javax.crypto.KeyAgreement;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * End-to-end encryption for the {@code wamp} passthru scheme: X25519 key agreement and AES-256-GCM
 * over CBOR-encoded arguments.
 */
final class PayloadCipher {
    private static final int NONCE_BYTES = 12;

    private final KeyPair keyPair;

    PayloadCipher() {
        try {
            keyPair = KeyPairGenerator.getInstance("X25519").generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    PublicKey key() {
        return keyPair.getPublic();
    }

    /** Returns the {@code ppt_*} options that the recipient needs for decryption. */
    Dict options() {
        return Dict.of(
                Map.of(
                        "ppt_scheme", "wamp",
                        "ppt_serializer", "cbor",
                        "ppt_cipher", "aes256gcm",
                        "ppt_keyid", id(keyPair.getPublic())));
    }

    private static String id(PublicKey key) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(key.getEncoded());
            return "0x" + HexFormat.of().formatHex(hash, hash.length - 20, hash.length);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    Payload encrypt(PublicKey recipient, List<Object> args, Map<String, Object> kwargs) {
        Format cbor = new CborSerializer();
        ValueWriter writer = cbor.newWriter();
        writer.reset();
        writer.write(Map.of("args", args, "kwargs", kwargs));
        byte[] nonce = new byte[NONCE_BYTES];
        new SecureRandom().nextBytes(nonce);
        byte[] plaintext = Arrays.copyOf(writer.buffer(), writer.length());
        byte[] ciphertext = crypt(Cipher.ENCRYPT_MODE, recipient, nonce, plaintext);
        byte[] bytes = Arrays.copyOf(nonce, NONCE_BYTES + ciphertext.length);
        System.arraycopy(ciphertext, 0, bytes, NONCE_BYTES, ciphertext.length);
        return Payload.of((Object) bytes);
    }

    /** Decrypts a payload from the owner of the given key. */
    Map<String, Object> decrypt(PublicKey sender, Payload payload) {
        byte[] bytes = (byte[]) payload.args().getFirst();
        byte[] nonce = Arrays.copyOf(bytes, NONCE_BYTES);
        byte[] ciphertext = Arrays.copyOfRange(bytes, NONCE_BYTES, bytes.length);
        byte[] plaintext = crypt(Cipher.DECRYPT_MODE, sender, nonce, ciphertext);
        ValueReader reader = new CborSerializer().newReader();
        reader.reset(plaintext, 0, plaintext.length);
        return reader.readMap();
    }

    private byte[] crypt(int mode, PublicKey peer, byte[] nonce, byte[] data) {
        try {
            var agreement = KeyAgreement.getInstance("X25519");
            agreement.init(keyPair.getPrivate());
            agreement.doPhase(peer, true);
            byte[] key = MessageDigest.getInstance("SHA-256").digest(agreement.generateSecret());
            var cipher = Cipher.getInstance("AES/GCM/NoPadding");
            cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(128, nonce));
            return cipher.doFinal(data);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
