package io.patchbay.bridge.failover;

import io.patchbay.bridge.failover.QueueReplicationMessage.Fetch;
import io.patchbay.bridge.failover.QueueReplicationMessage.Repair;
import io.patchbay.bridge.queue.QueueJournal;
import io.patchbay.bridge.queue.ReplicatedQueue;
import io.patchbay.journal.Journal;
import io.patchbay.support.disk.Range;

import java.io.IOException;
import java.time.Duration;

/**
 * Fills the holes of a queue or replica from one peer, with one request in flight. Confined to the
 * {@link QueueReplicator} loop.
 */
final class HoleFetcher {
    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

    final QueuePeer peer;
    private final QueueId id;
    private long lastRequestNanos;

    /** The start of the range that is requested, or -1 between passes. */
    private long position = -1;

    /** The value of {@link Journal#holesFound} when the last pass began. */
    private long holesFound = -1;

    HoleFetcher(QueuePeer peer, QueueId id) {
        this.peer = peer;
        this.id = id;
    }

    /** Starts a pass over the holes if there are new ones, or a retry is due. */
    void poll(Journal journal, long now) {
        if ((position < 0 && holesFound != journal.holesFound())
                || now - lastRequestNanos > RETRY_DELAY.toNanos()) {
            holesFound = journal.holesFound();
            request(journal, 0, now);
        }
    }

    /**
     * Returns whether the peer has sent all that it has, for a value of {@link Journal#holesFound}.
     */
    boolean isExhausted(long currentHolesFound) {
        return position < 0 && holesFound == currentHolesFound;
    }

    private void request(Journal journal, long from, long now) {
        lastRequestNanos = now;
        position = -1;
        Range hole = journal.holeAfter(from);
        if (hole != null) {
            position = Math.max(from, hole.start());
            if (peer.isWritable()) {
                peer.send(new Fetch(id, position, hole.end()));
            }
        }
    }

    /** Applies a reply, and returns whether it had any missing record. */
    boolean onRepair(ReplicatedQueue queue, Repair repair, long now) throws IOException {
        boolean isRepaired = queue.repair(repair.records());
        if (position >= 0 && repair.end() > position) {
            request(queue.files().journal(), repair.end(), now);
        }
        return isRepaired;
    }

    static void answer(QueuePeer peer, Fetch fetch, QueueJournal files) throws IOException {
        if (peer.isWritable()) {
            QueueJournal.Batch batch = files.read(fetch.from(), fetch.to(), peer.batchBytes());
            peer.send(
                    new Repair(
                            fetch.queue(),
                            batch.records().isEmpty() ? fetch.to() : batch.end(),
                            batch.records().stream().filter(peer::canSend).toList()));
        }
    }
}
