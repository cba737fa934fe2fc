package io.patchbay.support.disk;

import io.patchbay.support.crypto.Hashes;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * The file that records which positions a journal or store must hold. It is overwritten in place,
 * within one sector, so a machine crash can leave it out of date but not torn. Thread-safe.
 */
public final class CommitMark implements AutoCloseable {
    private static final int CONTENT_BYTES = 2 * Long.BYTES;
    private static final int BYTES = CONTENT_BYTES + Integer.BYTES;

    private final Path path;

    /** Opened by the first write, because many journals are only read. */
    private @Nullable FileChannel file;

    private boolean isClosed;

    public CommitMark(Path path) {
        this.path = path;
    }

    /** Returns the recorded positions, or {@code null} if the file is missing or corrupt. */
    public @Nullable Range read() throws IOException {
        try (InputStream in = Files.newInputStream(path)) {
            var bytes = ByteBuffer.wrap(in.readNBytes(BYTES));
            return bytes.limit() == BYTES && bytes.getInt(CONTENT_BYTES) == checksum(bytes)
                    ? new Range(bytes.getLong(), bytes.getLong())
                    : null;
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    /** Creates or replaces the file durably. */
    public synchronized void create(Range committed) throws IOException {
        if (file != null) {
            file.close(); // it may have been deleted
            file = null;
        }
        write(committed, true);
        PrivateFiles.syncDirectory(path.toAbsolutePath().resolveSibling(""));
    }

    /** Overwrites the file, or creates it if this is the first write. Blocks. */
    public synchronized void write(Range committed, boolean isSynced) throws IOException {
        if (isClosed) {
            throw new ClosedChannelException();
        }
        if (file == null) {
            file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        }
        var bytes = ByteBuffer.allocate(BYTES).putLong(committed.start()).putLong(committed.end());
        file.write(bytes.putInt(checksum(bytes)).flip(), 0);
        if (isSynced) {
            file.force(false);
        }
    }

    private static int checksum(ByteBuffer bytes) {
        return Hashes.crc32c(bytes.array(), 0, CONTENT_BYTES);
    }

    @Override
    public synchronized void close() throws IOException {
        isClosed = true;
        if (file != null) {
            file.close();
        }
    }
}
