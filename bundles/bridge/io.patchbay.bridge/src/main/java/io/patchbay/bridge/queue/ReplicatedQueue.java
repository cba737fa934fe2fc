package io.patchbay.bridge.queue;

import io.patchbay.journal.JournalRecord;

import java.io.IOException;
import java.util.List;

/** A queue, dead-letter queue or replica, as replication sees it. */
public interface ReplicatedQueue {
    QueueJournal files();

    /** Deletes the records before a position, because another node has sent or taken them over. */
    void acknowledge(long position) throws IOException;

    /** Fills holes with the records of another copy. Returns whether any of them was missing. */
    boolean repair(List<JournalRecord> records) throws IOException;
}
