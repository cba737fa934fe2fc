package io.patchbay.store.backup;

import io.patchbay.support.crypto.Hashes;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;

import javax.crypto.Mac;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/** A 256-bit master key, from which a separate key is derived for each backup with HMAC-SHA256. */
public final class BackupKey {
    private static final int BYTES = 32;

    private final byte[] secret;

    private BackupKey(byte[] secret) {
        this.secret = secret;
    }

    /**
     * @throws IOException if the file is unreadable or does not contain 64 hexadecimal digits
     */
    public static BackupKey read(Path file) throws IOException {
        try {
            byte[] secret = HexFormat.of().parseHex(Files.readString(file).strip());
            if (secret.length == BYTES) {
                return new BackupKey(secret);
            }
        } catch (NoSuchFileException e) {
            throw new IOException(file + " does not exist", e);
        } catch (IllegalArgumentException | CharacterCodingException e) {
            // Reported below without the cause, which could reveal the file's content.
        }
        throw new IOException(
                file
                        + " must contain a key of 64 hexadecimal digits; generate one"
                        + " with: openssl rand -hex 32");
    }

    SecretKey derive(byte[] salt) {
        Mac mac = Hashes.newHmacSha256(secret);
        mac.update("patchbay backup".getBytes(StandardCharsets.UTF_8));
        return new SecretKeySpec(mac.doFinal(salt), "AES");
    }

    @Override
    public String toString() {
        return "a backup key";
    }
}
