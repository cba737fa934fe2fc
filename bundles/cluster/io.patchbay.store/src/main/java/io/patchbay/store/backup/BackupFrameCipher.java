package io.patchbay.store.backup;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;

import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;

/**
 * Protects consecutive backup frames with AES-GCM, or with CRC32C if there is no key. The tag or
 * checksum covers the header, the frame index and the last-frame flag, which detects truncation,
 * reordering and insertion.
 */
final class BackupFrameCipher {
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;

    private final byte[] header;
    private final Optional<SecretKey> key;
    private int frameIndex;

    private BackupFrameCipher(BackupHeader header, Optional<SecretKey> key) {
        this.header = header.bytes();
        this.key = key;
    }

    static BackupFrameCipher of(BackupHeader header, Optional<BackupKey> key) throws IOException {
        if (!header.encrypted()) {
            return new BackupFrameCipher(header, Optional.empty());
        }
        if (key.isEmpty()) {
            throw new IOException("the backup is encrypted, but no key was provided");
        }
        return new BackupFrameCipher(header, Optional.of(key.get().derive(header.salt())));
    }

    byte[] seal(byte[] plain, boolean last) throws IOException {
        return key.isPresent()
                ? crypt(Cipher.ENCRYPT_MODE, key.get(), plain, last)
                : ByteBuffer.allocate(plain.length + Integer.BYTES)
                        .put(plain)
                        .putInt(checksum(plain, last))
                        .array();
    }

    byte[] open(byte[] frame, boolean last) throws IOException {
        if (key.isPresent()) {
            return crypt(Cipher.DECRYPT_MODE, key.get(), frame, last);
        }
        int length = frame.length - Integer.BYTES;
        if (length >= 0) {
            byte[] plain = Arrays.copyOf(frame, length);
            if (ByteBuffer.wrap(frame).getInt(length) == checksum(plain, last)) {
                return plain;
            }
        }
        throw new IOException("the backup is corrupt: frame checksum mismatch");
    }

    private byte[] crypt(int mode, SecretKey secret, byte[] in, boolean last) throws IOException {
        try {
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            cipher.init(mode, secret, new GCMParameterSpec(TAG_BITS, nextNonce(last)));
            cipher.updateAAD(header);
            return cipher.doFinal(in);
        } catch (GeneralSecurityException e) {
            throw new IOException("the backup is corrupt or was encrypted with another key", e);
        }
    }

    private int checksum(byte[] plain, boolean last) {
        var crc = new CRC32C();
        crc.update(header);
        crc.update(nextNonce(last));
        crc.update(plain);
        return (int) crc.getValue();
    }

    /** Returns the nonce of the next frame, which is unique per key. */
    private byte[] nextNonce(boolean last) {
        return ByteBuffer.allocate(NONCE_BYTES)
                .putInt(NONCE_BYTES - Integer.BYTES, last ? 1 : 0)
                .putInt(0, frameIndex++)
                .array();
    }
}
