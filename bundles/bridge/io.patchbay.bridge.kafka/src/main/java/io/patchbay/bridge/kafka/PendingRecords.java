package io.patchbay.bridge.kafka;

import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The records in a producer's buffer, by partition. It keeps a topic or partition that makes no
 * progress from filling the buffer, which would block all others. The partition number is negative
 * if the producer selects it. Thread-safe.
 */
final class PendingRecords {
    /** The age of its oldest record from which a partition counts as stalled. */
    static final Duration STALL_TIME = Duration.ofSeconds(2);

    private static final int RECHECK_MS = 20;
    private static final byte[] NO_KEY = {};

    private final Map<String, Topic> topics = new HashMap<>();
    private final long batchBytes;

    /** The producer allocates whole batches: one that it is sending, and one that it is filling. */
    private final long partitionBytes;

    private long freeBytes;

    private static final class Topic {
        final Map<TopicPartition, Backlog> backlogs = new HashMap<>();

        /** The partitions whose last record was accepted, by their number plus one. */
        final BitSet writable = new BitSet();

        long bytes;

        /** Wakes only the senders of this topic, because hundreds may wait for other topics. */
        CountDownLatch nextChange = new CountDownLatch(1);

        /** Returns for how long all partitions with records have been waiting. */
        long ageNanos() {
            return backlogs.values().stream().mapToLong(Backlog::ageNanos).min().orElse(0);
        }
    }

    /** The records of a partition. Never empty. */
    private static final class Backlog {
        final SequencedSet<Ticket> tickets = new LinkedHashSet<>();
        long bytes;

        long ageNanos() {
            return tickets.getFirst().ageNanos();
        }

        boolean has(Object owner, Duration age) {
            return tickets.stream()
                    .takeWhile(ticket -> ticket.ageNanos() >= age.toNanos())
                    .anyMatch(ticket -> ticket.owner.equals(owner));
        }
    }

    /** Identifies a pending record. */
    static final class Ticket {
        private final Object owner;
        private final TopicPartition partition;
        private final byte[] key;
        private final int keyHash;
        private final long bytes;
        private final long startNanos = System.nanoTime();

        private Ticket(Object owner, TopicPartition partition, byte[] key, long bytes) {
            this.owner = owner;
            this.key = key;
            this.keyHash = Arrays.hashCode(key);
            this.partition = partition;
            this.bytes = bytes;
        }

        private boolean isOrderedWith(Ticket other) {
            return keyHash == other.keyHash
                    && owner.equals(other.owner)
                    && Arrays.equals(key, other.key);
        }

        private long ageNanos() {
            return System.nanoTime() - startNanos;
        }
    }

    PendingRecords(long bufferBytes, long batchBytes) {
        this.freeBytes = bufferBytes;
        this.batchBytes = Math.max(1, batchBytes);
        this.partitionBytes = 2 * batchBytes;
    }

    /**
     * Waits until the partition may take another record, and returns {@code false} if it is full
     * and stalled. Also waits for the result of a partition's first record, so that a permission
     * granted meanwhile does not let the second one overtake it.
     */
    boolean awaitRoom(TopicPartition partition) throws InterruptedException {
        while (true) {
            CountDownLatch change;
            long remaining;
            synchronized (this) {
                Topic topic = topic(partition);
                Backlog backlog = topic.backlogs.get(partition);
                boolean isFull = isFull(topic, backlog);
                if (!isFull && (backlog == null || topic.writable.get(partition.partition() + 1))) {
                    return true;
                }
                remaining =
                        STALL_TIME.toNanos()
                                - (backlog == null ? topic.ageNanos() : backlog.ageNanos());
                if (remaining <= 0) {
                    return !isFull;
                }
                change = topic.nextChange;
            }
            @SuppressWarnings("unused") // the next pass checks the state either way
            boolean hasChanged = change.await(remaining, TimeUnit.NANOSECONDS);
        }
    }

    /**
     * A topic that has half of what the others leave is limited to one batch per partition. At
     * three quarters, it gets no further partition.
     */
    private boolean isFull(Topic topic, @Nullable Backlog backlog) {
        return backlog == null
                ? topic.bytes > Math.max(0, 3 * freeBytes)
                : topic.bytes >= freeBytes && backlog.bytes >= batchBytes;
    }

    /** Senders wait for this, or else all of them would wake for each record that leaves. */
    private boolean hasAmpleRoom(Topic topic, Backlog backlog) {
        return 2 * topic.bytes < freeBytes || backlog.bytes < batchBytes;
    }

    private Topic topic(TopicPartition partition) {
        return topics.computeIfAbsent(partition.topic(), name -> new Topic());
    }

    synchronized Ticket add(
            Object owner, TopicPartition partition, byte @Nullable [] key, long size) {
        // Includes the end of a batch that is too short for another record of this size.
        long bytes = size >= batchBytes ? size : batchBytes / (batchBytes / size);
        var ticket = new Ticket(owner, partition, key == null ? NO_KEY : key, bytes);
        Topic topic = topic(partition);
        Backlog backlog = topic.backlogs.computeIfAbsent(partition, it -> new Backlog());
        charge(topic, bytes + (backlog.tickets.isEmpty() ? partitionBytes : 0));
        backlog.tickets.add(ticket);
        backlog.bytes += bytes;
        return ticket;
    }

    synchronized void remove(Ticket ticket, boolean isAccepted) {
        Topic topic = topic(ticket.partition);
        Backlog backlog = topic.backlogs.get(ticket.partition);
        if (backlog == null || !backlog.tickets.remove(ticket)) {
            return;
        }
        int index = ticket.partition.partition() + 1;
        boolean wasWritable = topic.writable.get(index);
        boolean hadAmpleRoom = hasAmpleRoom(topic, backlog);
        topic.writable.set(index, isAccepted);
        backlog.bytes -= ticket.bytes;
        charge(topic, -ticket.bytes);
        if (backlog.tickets.isEmpty()) {
            topic.backlogs.remove(ticket.partition);
            charge(topic, -partitionBytes);
        }
        if (!wasWritable
                || (!hadAmpleRoom && hasAmpleRoom(topic, backlog))
                || backlog.tickets.isEmpty()) {
            topic.nextChange.countDown();
            topic.nextChange = new CountDownLatch(1);
        }
    }

    /** Returns whether the owner has a further record with the same partition and key. */
    synchronized boolean hasOtherWithKey(Ticket ticket) {
        Backlog backlog = topic(ticket.partition).backlogs.get(ticket.partition);
        return backlog != null
                && backlog.tickets.stream()
                        .anyMatch(other -> other != ticket && other.isOrderedWith(ticket));
    }

    private void charge(Topic topic, long bytes) {
        topic.bytes += bytes;
        freeBytes -= bytes;
    }

    /** Returns the partitions for which the owner has a record of at least this age. */
    synchronized List<TopicPartition> olderThan(Object owner, Duration age) {
        var found = new ArrayList<TopicPartition>();
        for (Topic topic : topics.values()) {
            topic.backlogs.forEach(
                    (partition, backlog) -> {
                        if (backlog.has(owner, age)) {
                            found.add(partition);
                        }
                    });
        }
        return found;
    }

    /** Returns whether no other partitions have records. */
    synchronized boolean hasOnly(Set<TopicPartition> partitions) {
        return topics.values().stream()
                .allMatch(topic -> partitions.containsAll(topic.backlogs.keySet()));
    }

    /**
     * Waits for a condition, which need not depend on the records alone. Returns whether it holds.
     */
    synchronized boolean await(BooleanSupplier condition, Duration timeout)
            throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            if (deadline - System.nanoTime() <= 0) {
                return false;
            }
            wait(RECHECK_MS);
        }
        return true;
    }
}
