package io.patchbay.bridge.failover;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.bridge.queue.OutboxReplica;
import io.patchbay.support.journal.DataOwner;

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
                    open(parseQueueId(mapping, replica), now);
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

    private static QueueId parseQueueId(Path mapping, Path replica) {
        String[] name = replica.getFileName().toString().split("-", 2);
        return new QueueId(
                URLDecoder.decode(name[1], UTF_8),
                mapping.getFileName().toString(),
                Long.parseUnsignedLong(name[0], 16));
    }

    private Path directoryOf(QueueId queue) {
        String node = URLEncoder.encode(queue.node(), UTF_8);
        return directory
                .resolve(queue.mapping())
                .resolve(Long.toHexString(queue.journalId()) + "-" + node);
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
        for (Path file : list(directoryOf(replica.queue))) {
            Files.delete(file);
        }
        Files.delete(directoryOf(replica.queue));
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
