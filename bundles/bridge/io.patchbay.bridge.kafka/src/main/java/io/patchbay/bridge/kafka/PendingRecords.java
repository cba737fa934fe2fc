package io.patchbay.bridge.kafka;

import org.apache.kafka.common.TopicPartition;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The records in a producer's buffer, by partition. It keeps a partition that makes no progress
 * from filling the buffer, which would block all others. The partition number is negative if the
 * producer selects it. Thread-safe.
 */
final class PendingRecords {
    /** The age of its oldest record from which a partition counts as stalled. */
    static final Duration STALL_TIME = Duration.ofSeconds(2);

    private static final int MAX_IDLE_PARTITIONS = 10_000;

    private final Map<TopicPartition, Backlog> backlogs = new HashMap<>();
    private final long sharedBytes;
    private final long batchBytes;
    private long totalBytes;
    private long nextId;

    private static final class Backlog {
        final SequencedMap<Long, Long> startNanosById = new LinkedHashMap<>();
        long bytes;
        boolean isWritable;

        long ageNanos() {
            return startNanosById.isEmpty()
                    ? 0
                    : System.nanoTime() - startNanosById.firstEntry().getValue();
        }
    }

    /** Identifies a pending record. */
    record Ticket(TopicPartition partition, long id, long bytes) {}

    /** Once half of the buffer is in use, each partition is limited to one batch. */
    PendingRecords(long bufferBytes, long batchBytes) {
        this.sharedBytes = bufferBytes / 2;
        this.batchBytes = batchBytes;
    }

    /**
     * Waits until the partition may take another record, and returns {@code false} if it is full
     * and stalled. Also waits for the result of a partition's first record, so that a permission
     * granted meanwhile does not let the second one overtake it.
     */
    synchronized boolean awaitRoom(TopicPartition partition) throws InterruptedException {
        Backlog backlog = backlogs.get(partition);
        while (backlog != null && backlog.bytes > 0 && (!backlog.isWritable || isFull(backlog))) {
            long remaining = STALL_TIME.toNanos() - backlog.ageNanos();
            if (remaining <= 0) {
                return !isFull(backlog);
            }
            TimeUnit.NANOSECONDS.timedWait(this, remaining);
        }
        return true;
    }

    private boolean isFull(Backlog backlog) {
        return totalBytes >= sharedBytes && backlog.bytes >= batchBytes;
    }

    synchronized Ticket add(TopicPartition partition, long bytes) {
        Backlog backlog = backlogs.computeIfAbsent(partition, key -> new Backlog());
        backlog.startNanosById.put(++nextId, System.nanoTime());
        backlog.bytes += bytes;
        totalBytes += bytes;
        return new Ticket(partition, nextId, bytes);
    }

    synchronized void remove(Ticket ticket, boolean isAccepted) {
        Backlog backlog = backlogs.get(ticket.partition());
        if (backlog != null && backlog.startNanosById.remove(ticket.id()) != null) {
            backlog.bytes -= ticket.bytes();
            backlog.isWritable = isAccepted;
            totalBytes -= ticket.bytes();
            if (backlog.bytes == 0 && backlogs.size() > MAX_IDLE_PARTITIONS) {
                backlogs.remove(ticket.partition());
            }
            notifyAll();
        }
    }

    /** Returns the partitions that have a record of at least this age. */
    synchronized List<TopicPartition> olderThan(Duration age) {
        return backlogs.entrySet().stream()
                .filter(
                        entry ->
                                entry.getValue().bytes > 0
                                        && entry.getValue().ageNanos() >= age.toNanos())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Waits until only the given partitions have records, or the timeout has elapsed. */
    synchronized void awaitAllExcept(Set<TopicPartition> stuck, Duration timeout)
            throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!stuck.containsAll(olderThan(Duration.ZERO)) && deadline - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
        }
    }
}
