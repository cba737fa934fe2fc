package io.patchbay.store.file;

import io.patchbay.support.io.PrivateFiles;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The side file that identifies the current data file and the last acknowledged commit, so that a
 * truncated or rolled-back data file is detected. It is updated without fsync after a commit is
 * durable and before it is acknowledged. After a machine crash it may lag behind the data file, but
 * is never ahead.
 */
final class ManifestFile implements Closeable {
    static final String FILE_NAME = "store.mark";

    private static final int MAGIC = 0x50424d31;
    private static final int SLOTS = 2;
    private static final int SLOT_DISTANCE = 512;
    private static final int SLOT_BYTES = 3 * Integer.BYTES + 2 * Long.BYTES;

    private final FileChannel channel;
    private final long fileNumber;

    private ManifestFile(FileChannel channel, long fileNumber) {
        this.channel = channel;
        this.fileNumber = fileNumber;
    }

    /**
     * The content of the manifest.
     *
     * @param fileNumber the number of the data file
     * @param sequence the sequence number of the last acknowledged commit
     * @param cleanShutdown whether the data file was closed cleanly after that commit
     */
    record Position(long fileNumber, long sequence, boolean cleanShutdown) {
        Position reopened() {
            return new Position(fileNumber, sequence, false);
        }
    }

    /** Replaces the manifest atomically and durably. */
    static void replace(Path directory, Position position) throws IOException {
        PrivateFiles.writeAtomically(
                directory.resolve(FILE_NAME),
                channel -> {
                    write(channel, 0, position);
                    write(channel, 1, position);
                });
    }

    /** Returns the position in the newest valid slot, or empty if neither slot is valid. */
    static Optional<Position> read(Path directory) throws IOException {
        byte[] bytes = Files.readAllBytes(directory.resolve(FILE_NAME));
        return Stream.concat(readSlot(bytes, 0).stream(), readSlot(bytes, 1).stream())
                .reduce((first, second) -> second.sequence() > first.sequence() ? second : first);
    }

    static ManifestFile open(Path directory, long fileNumber) throws IOException {
        return new ManifestFile(
                FileChannel.open(directory.resolve(FILE_NAME), StandardOpenOption.WRITE),
                fileNumber);
    }

    /** Records a commit. The slots alternate, so that a torn write leaves the other one intact. */
    void advance(long sequence) throws IOException {
        write(channel, (int) (sequence % SLOTS), new Position(fileNumber, sequence, false));
    }

    /** Records durably that the data file was closed cleanly after the given commit. */
    void markCleanShutdown(long sequence) throws IOException {
        channel.force(true);
        write(channel, 0, new Position(fileNumber, sequence, true));
        write(channel, 1, new Position(fileNumber, sequence, true));
        channel.force(true);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    private static void write(FileChannel channel, int slot, Position position) throws IOException {
        var bytes = ByteBuffer.allocate(SLOT_BYTES);
        bytes.putInt(MAGIC).putLong(position.fileNumber()).putLong(position.sequence());
        bytes.putInt(position.cleanShutdown() ? 1 : 0);
        bytes.putInt(CommitRecord.checksum(bytes.array())).flip();
        long offset = (long) slot * SLOT_DISTANCE;
        while (bytes.hasRemaining()) {
            offset += channel.write(bytes, offset);
        }
    }

    private static Optional<Position> readSlot(byte[] manifest, int slot) {
        int start = slot * SLOT_DISTANCE;
        if (manifest.length < start + SLOT_BYTES) {
            return Optional.empty();
        }
        byte[] bytes = Arrays.copyOfRange(manifest, start, start + SLOT_BYTES);
        var in = ByteBuffer.wrap(bytes);
        boolean hasMagic = in.getInt() == MAGIC;
        var position = new Position(in.getLong(), in.getLong(), in.getInt() == 1);
        return hasMagic && in.getInt() == CommitRecord.checksum(bytes)
                ? Optional.of(position)
                : Optional.empty();
    }
}
