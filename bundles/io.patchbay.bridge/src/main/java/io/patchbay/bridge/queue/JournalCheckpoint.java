package io.patchbay.bridge.queue;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.patchbay.support.journal.Journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import java.util.zip.CRC32C;

/**
 * The persisted consumer position of a journal. It is written in place without fsync, so it
 * survives a process crash but may be stale or missing after a system crash.
 */
final class JournalCheckpoint implements AutoCloseable {
    private static final int BYTES = 2 * Long.BYTES + Integer.BYTES;

    private final FileChannel file;
    private long journalId;
    private long missingBytes;
    private volatile long position;

    static JournalCheckpoint open(Path path, Journal journal) throws IOException {
        var checkpoint = new JournalCheckpoint(path);
        boolean isValid = checkpoint.read();
        if (isValid && checkpoint.position <= journal.end()) {
            checkpoint.missingBytes = Math.max(0, journal.start() - checkpoint.position);
            checkpoint.position = Math.max(checkpoint.position, journal.start());
        } else {
            checkpoint.position = isValid ? journal.end() : journal.start();
            checkpoint.regenerateJournalId();
        }
        return checkpoint;
    }

    /**
     * Opens the checkpoint of a partial journal copy, which may end before the checkpoint position.
     */
    static JournalCheckpoint open(Path path, Journal partialJournal, long journalId)
            throws IOException {
        var checkpoint = new JournalCheckpoint(path);
        boolean isValid = checkpoint.read();
        checkpoint.journalId = journalId;
        checkpoint.position = isValid ? checkpoint.position : partialJournal.start();
        return checkpoint;
    }

    private JournalCheckpoint(Path path) throws IOException {
        file = FileChannel.open(path, CREATE, READ, WRITE);
    }

    /** Reads the checkpoint and returns whether it is present and valid. */
    private boolean read() throws IOException {
        var bytes = ByteBuffer.allocate(BYTES);
        file.read(bytes, 0);
        bytes.flip();
        if (bytes.limit() < BYTES || bytes.getInt(BYTES - 4) != checksum(bytes)) {
            return false;
        }
        journalId = bytes.getLong(0);
        position = bytes.getLong(8);
        return true;
    }

    private static int checksum(ByteBuffer bytes) {
        var checksum = new CRC32C();
        checksum.update(bytes.array(), 0, BYTES - 4);
        return (int) checksum.getValue();
    }

    /**
     * Returns the journal ID. Positions are comparable only within one ID, which changes when the
     * journal loses data.
     */
    long journalId() {
        return journalId;
    }

    /** Returns the number of bytes between the stored position and the oldest segment on open. */
    long missingBytes() {
        return missingBytes;
    }

    void regenerateJournalId() throws IOException {
        journalId = ThreadLocalRandom.current().nextLong();
        write(position);
    }

    /** Returns the unique ID, as sent to brokers, of the event that ends at the given position. */
    String eventId(long end) {
        return Long.toHexString(journalId) + "-" + Long.toHexString(end);
    }

    /** Returns the position before which all records are acknowledged. */
    long position() {
        return position;
    }

    void write(long newPosition) throws IOException {
        position = newPosition;
        var bytes = ByteBuffer.allocate(BYTES).putLong(journalId).putLong(newPosition);
        bytes.putInt(checksum(bytes)).flip();
        file.write(bytes, 0);
    }

    @Override
    public void close() throws IOException {
        try (file) {
            file.force(false);
        }
    }
}
