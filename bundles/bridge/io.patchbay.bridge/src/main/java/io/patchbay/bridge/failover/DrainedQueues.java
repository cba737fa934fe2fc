package io.patchbay.bridge.failover;

import io.patchbay.support.crypto.Hashes;
import io.patchbay.support.disk.PrivateFiles;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Records how far the recently closed queues of this node were delivered. A node that was down when
 * a queue ceased to exist still has a replica, and only this record tells it from the last copy of
 * a lost queue. Confined to the {@link QueueReplicator} loop.
 */
final class DrainedQueues {
    private static final Logger LOG = LoggerFactory.getLogger(DrainedQueues.class);

    /** A replica of an older queue is kept, and so is any replica if the file is lost. */
    private static final int MAX_ENTRIES = 4096;

    private static final int ENTRY_BYTES = 2 * Long.BYTES;

    private final Path file;
    private final SequencedMap<Long, Long> endsByJournalId = new LinkedHashMap<>();
    private boolean isChanged;

    DrainedQueues(Path file) {
        this.file = file;
        try {
            var bytes = ByteBuffer.wrap(Files.readAllBytes(file));
            int length = bytes.limit() - Integer.BYTES;
            if (length > 0 && bytes.getInt(length) == Hashes.crc32c(bytes.array(), 0, length)) {
                while (bytes.remaining() >= ENTRY_BYTES) {
                    endsByJournalId.put(bytes.getLong(), bytes.getLong());
                }
            }
        } catch (NoSuchFileException e) {
            LOG.debug("No queue has been closed yet", e);
        } catch (IOException e) {
            LOG.warn("Failed to read {}; other nodes keep their copies of former queues", file, e);
        }
    }

    /** Records that all events of a journal before a position have left its queue. */
    void add(long journalId, long end) {
        endsByJournalId.putLast(journalId, end);
        if (endsByJournalId.size() > MAX_ENTRIES) {
            endsByJournalId.pollFirstEntry();
        }
        isChanged = true;
    }

    boolean covers(long journalId, long end) {
        return end <= endsByJournalId.getOrDefault(journalId, -1L);
    }

    void save() throws IOException {
        if (isChanged) {
            isChanged = false;
            var bytes = ByteBuffer.allocate(endsByJournalId.size() * ENTRY_BYTES + Integer.BYTES);
            endsByJournalId.forEach((id, end) -> bytes.putLong(id).putLong(end));
            bytes.putInt(Hashes.crc32c(bytes.array(), 0, bytes.position()));
            PrivateFiles.writeAtomically(file, bytes.array());
        }
    }
}
