package io.patchbay.bridge.failover;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.bridge.queue.OutboxReplica;
import io.patchbay.bridge.queue.QueueJournal;
import io.patchbay.bridge.queue.ReplicatedQueue;
import io.patchbay.journal.JournalRecord;
import io.patchbay.journal.RangeSet;
import io.patchbay.support.disk.DataOwner;
import io.patchbay.support.disk.Range;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The replicas of other nodes' queues, each in a directory named after its mapping, journal ID and
 * node. Any thread may read their statistics.
 */
final class QueueReplicaStore implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(QueueReplicaStore.class);
    private static final String SUFFIX = ".replica";
    private static final String DEAD_LETTERS_PREFIX = "dead-letters.";
    private static final int RESCUE_BATCH_BYTES = 1 << 20;

    private final Path directory;
    private final UnaryOperator<String> realms;
    private final Map<QueueId, QueueReplica> replicas = new ConcurrentHashMap<>();

    /** Opens the existing replicas. */
    QueueReplicaStore(Path directory, UnaryOperator<String> realms, long now) {
        this.realms = realms;
        this.directory = directory;
        for (Path mapping : list(directory)) {
            for (Path replica : list(mapping)) {
                try {
                    load(mapping, replica.getFileName().toString(), now);
                } catch (IOException | RuntimeException e) {
                    LOG.error(
                            "Failed to open queue replica {}; its events are not"
                                    + " available for failover",
                            replica,
                            e);
                }
            }
        }
    }

    private static List<Path> list(Path directory) {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        } catch (IOException e) {
            LOG.error(
                    "Failed to list the bridge queue replicas in {}; ignoring them", directory, e);
            return List.of();
        }
    }

    /** A state file is enough to open a replica, so that the loss of the directory is reported. */
    private void load(Path mapping, String file, long now) throws IOException {
        String base = file.substring(0, file.lastIndexOf(SUFFIX) + SUFFIX.length());
        if (Files.exists(mapping.resolve(base + QueueJournal.DELETED_SUFFIX))) {
            QueueJournal.delete(mapping.resolve(base));
        } else if (Files.exists(mapping.resolve(file))) {
            boolean isDeadLetters = base.startsWith(DEAD_LETTERS_PREFIX);
            String[] parts =
                    base.substring(
                                    isDeadLetters ? DEAD_LETTERS_PREFIX.length() : 0,
                                    base.length() - SUFFIX.length())
                            .split("-", 2);
            String name = mapping.getFileName() + (isDeadLetters ? QueueId.DEAD_LETTERS : "");
            open(
                    new QueueId(
                            URLDecoder.decode(parts[1], UTF_8),
                            name,
                            Long.parseUnsignedLong(parts[0], 16)),
                    now);
        }
    }

    private Path directoryOf(QueueId queue) {
        String prefix = queue.isDeadLetters() ? DEAD_LETTERS_PREFIX : "";
        String node = URLEncoder.encode(queue.node(), UTF_8);
        return directory
                .resolve(queue.mapping())
                .resolve(prefix + Long.toHexString(queue.journalId()) + "-" + node + SUFFIX);
    }

    /**
     * Applies the acknowledged position of another copy, but keeps the records that it was missing.
     */
    void acknowledge(QueueId id, ReplicatedQueue queue, long position, List<Range> missing)
            throws IOException {
        long start = queue.files().journal().start();
        if (position > start) {
            rescue(id, queue.files(), position, missing);
            queue.files().markSkipped(missing, position);
            queue.acknowledge(position);
            resolveDamage(queue.files(), new Range(start, position), missing);
        }
    }

    private static void resolveDamage(QueueJournal files, Range superseded, List<Range> missing) {
        var intact = new RangeSet();
        intact.add(superseded.start(), superseded.end());
        missing.forEach(range -> intact.remove(range.start(), range.end()));
        intact.toList().forEach(files.journal()::onSuperseded);
    }

    /** Deletes a replica in favor of another copy, but keeps the records that it is missing. */
    void discard(QueueReplica replica, List<Range> missing) throws IOException {
        rescue(replica.queue, replica.outbox.files(), replica.outbox.end(), missing);
        resolveDamage(replica.outbox.files(), new Range(0, replica.outbox.end()), missing);
        delete(replica);
    }

    /** Copies records to replicas without a leader, which this node then takes over. */
    private void rescue(QueueId id, QueueJournal source, long before, List<Range> ranges)
            throws IOException {
        for (Range range : ranges) {
            long end = Math.min(range.end(), before);
            QueueJournal.Batch batch =
                    source.read(
                            Math.max(range.start(), source.journal().start()),
                            end,
                            RESCUE_BATCH_BYTES);
            if (batch.records().isEmpty()) {
                continue;
            }
            long start = batch.records().getFirst().position();
            reopen(id.rescuedAt(start)); // an earlier attempt may have failed
            OutboxReplica target = open(id.rescuedAt(start), 0).outbox;
            target.acknowledge(start);
            while (!batch.records().isEmpty()) {
                for (JournalRecord record : batch.records()) {
                    target.add(record);
                }
                target.commit();
                batch = source.read(batch.end(), end, RESCUE_BATCH_BYTES);
            }
        }
    }

    /** Returns the replica of a queue, creating it if necessary. */
    QueueReplica open(QueueId queue, long now) throws IOException {
        QueueReplica replica = replicas.get(queue);
        if (replica == null) {
            var outbox = openFiles(queue);
            replica = new QueueReplica(queue, outbox, now);
            replicas.put(queue, replica);
        }
        return replica;
    }

    private OutboxReplica openFiles(QueueId queue) throws IOException {
        var owner =
                new DataOwner(
                        DataOwner.Kind.QUEUE_COPY, realms.apply(queue.mapping()), queue.mapping());
        return new OutboxReplica(directoryOf(queue), owner, queue.journalId());
    }

    /** Reopens the files of an existing replica, which reject writes after an error. */
    void reopen(QueueId queue) throws IOException {
        QueueReplica replica = replicas.get(queue);
        if (replica != null) {
            OutboxReplica failed = replica.outbox;
            replica.outbox = openFiles(queue);
            failed.close();
        }
    }

    Optional<QueueReplica> find(QueueId queue) {
        return Optional.ofNullable(replicas.get(queue));
    }

    Collection<QueueReplica> all() {
        return replicas.values();
    }

    void delete(QueueReplica replica) throws IOException {
        replicas.remove(replica.queue, replica);
        replica.outbox.close();
        QueueJournal.delete(directoryOf(replica.queue));
    }

    @Override
    public void close() {
        for (QueueReplica replica : replicas.values()) {
            try {
                replica.outbox.close();
            } catch (IOException e) {
                LOG.warn("Failed to close the replica of {}", replica.queue, e);
            }
        }
        replicas.clear();
    }
}
