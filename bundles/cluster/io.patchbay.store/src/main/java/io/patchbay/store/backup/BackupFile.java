package io.patchbay.store.backup;

import io.patchbay.spi.store.BackupSummary;
import io.patchbay.store.file.StoredRecord;
import io.patchbay.support.disk.PrivateFiles;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads and writes backup files: a header, followed by frames that contain the record count and the
 * records. All methods block.
 */
public final class BackupFile {
    private static final int BUFFER_BYTES = 256 * 1024;

    private BackupFile() {}

    /**
     * Information that is available without reading the records.
     *
     * @param created when the backup was started
     * @param isEncrypted whether a key is required to read it
     * @param bytes the file size
     */
    public record Metadata(Instant created, boolean isEncrypted, long bytes) {}

    /**
     * Writes a backup to a temporary file and renames it atomically once it is durable.
     *
     * @throws IOException if writing fails or the file already exists
     */
    public static BackupSummary write(
            Path file,
            String incarnation,
            Instant created,
            Collection<StoredRecord> records,
            Optional<BackupKey> key)
            throws IOException {
        if (Files.exists(file)) {
            throw new FileAlreadyExistsException(file.toString(), null, "the file already exists");
        }
        var header =
                BackupHeader.of(key.isPresent(), created, Long.parseUnsignedLong(incarnation, 16));
        BackupFrameCipher cipher = BackupFrameCipher.of(header, key);
        PrivateFiles.writeAtomically(file, channel -> writeTo(channel, header, records, cipher));
        return summary(header, records.size(), file);
    }

    private static void writeTo(
            FileChannel channel,
            BackupHeader header,
            Collection<StoredRecord> records,
            BackupFrameCipher cipher)
            throws IOException {
        var out =
                new DataOutputStream(
                        new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER_BYTES));
        out.write(header.bytes());
        try (var frames = new DataOutputStream(new BackupFrameOutputStream(out, cipher))) {
            frames.writeLong(records.size());
            for (StoredRecord record : records) {
                frames.writeUTF(record.name());
                frames.writeInt(record.content().length);
                frames.write(record.content());
            }
        }
    }

    /**
     * Reads the header without verifying the rest of the file.
     *
     * @throws IOException if the file has no valid backup header
     */
    public static Metadata readMetadata(Path file) throws IOException {
        try (var in = new DataInputStream(Files.newInputStream(file))) {
            BackupHeader header = BackupHeader.read(in);
            return new Metadata(header.created(), header.encrypted(), Files.size(file));
        }
    }

    /**
     * Verifies each record and passes it to the visitor. The backup is known to be complete only
     * when this method returns.
     *
     * @throws IOException if the backup is unreadable, corrupt or truncated, or cannot be decrypted
     */
    public static BackupSummary read(
            Path file, Optional<BackupKey> key, Consumer<StoredRecord> visitor) throws IOException {
        try (var in =
                new DataInputStream(
                        new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES))) {
            BackupHeader header = BackupHeader.read(in);
            var frames =
                    new DataInputStream(
                            new BackupFrameInputStream(in, BackupFrameCipher.of(header, key)));
            long records = frames.readLong();
            for (long i = 0; i < records; i++) {
                visitor.accept(readRecord(frames));
            }
            if (frames.read() >= 0 || in.read() >= 0) {
                throw new IOException("the backup has trailing data");
            }
            return summary(header, records, file);
        } catch (EOFException e) {
            throw new IOException("the backup is truncated", e);
        }
    }

    private static StoredRecord readRecord(DataInputStream frames) throws IOException {
        String name = frames.readUTF();
        int length = frames.readInt();
        byte[] content = frames.readNBytes(Math.max(0, length));
        var record = new StoredRecord(name, content);
        if (content.length != length || !record.isIntact()) {
            throw new IOException("the backup contains a corrupt record");
        }
        return record;
    }

    private static BackupSummary summary(BackupHeader header, long records, Path file)
            throws IOException {
        String incarnation = "%016x".formatted(header.incarnation());
        return new BackupSummary(file, header.created(), incarnation, records, Files.size(file));
    }
}
