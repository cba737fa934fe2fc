package io.patchbay.store.backup;

import io.patchbay.support.crypto.RandomSecrets;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * The header of a backup file. It is unverified when read; the tag or checksum of every frame
 * covers it.
 *
 * @param encrypted whether the frames are encrypted
 * @param salt the random salt for key derivation
 * @param created when the backup was started
 * @param incarnation the incarnation of the source store
 */
record BackupHeader(boolean encrypted, byte[] salt, Instant created, long incarnation) {
    static final int FORMAT = 1;

    private static final long MAGIC = 0x5042_4241_434b_5550L;
    private static final int SALT_BYTES = 16;
    private static final int BYTES = 3 * Long.BYTES + Integer.BYTES + 1 + SALT_BYTES;

    static BackupHeader of(boolean encrypted, Instant created, long incarnation) {
        byte[] salt = RandomSecrets.bytes(SALT_BYTES);
        Instant truncated = created.truncatedTo(ChronoUnit.MILLIS);
        return new BackupHeader(encrypted, salt, truncated, incarnation);
    }

    byte[] bytes() {
        return ByteBuffer.allocate(BYTES)
                .putLong(MAGIC)
                .putInt(FORMAT)
                .put((byte) (encrypted ? 1 : 0))
                .put(salt)
                .putLong(created.toEpochMilli())
                .putLong(incarnation)
                .array();
    }

    static BackupHeader read(DataInputStream in) throws IOException {
        byte[] bytes = in.readNBytes(BYTES);
        var header = ByteBuffer.wrap(bytes);
        if (bytes.length < BYTES || header.getLong() != MAGIC) {
            throw new IOException("not a backup file");
        }
        int format = header.getInt();
        if (format > FORMAT || format < 1) {
            throw new IOException(
                    "unsupported backup format %d; this version supports formats up to %d"
                            .formatted(format, FORMAT));
        }
        byte flag = header.get();
        if (flag < 0 || flag > 1) {
            throw new IOException("the backup header is corrupt");
        }
        boolean encrypted = flag == 1;
        byte[] salt = new byte[SALT_BYTES];
        header.get(salt);
        return new BackupHeader(
                encrypted, salt, Instant.ofEpochMilli(header.getLong()), header.getLong());
    }
}
