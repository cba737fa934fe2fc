package io.patchbay.eventlog;

import io.patchbay.spi.history.LoggedEvent;
import io.patchbay.spi.realm.HistoryRule;
import io.patchbay.support.concurrent.HybridLogicalClock;
import io.patchbay.support.io.PrivateFiles;
import io.patchbay.support.journal.JournalRecord;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.ByteSink;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * This node's copy of one log: the streams of all origins, and their retention. After an {@link
 * IOException} it must be closed. Confined to the thread of the logs.
 */
final class LogStorage implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogStorage.class);

    private static final SecureRandom RANDOM = new SecureRandom();

    /** Keeps a lowered limit from occupying the thread. */
    private static final int MAX_EVICTIONS_PER_ROUND = 50_000;

    private final long key;
    private final Path directory;
    private final LogContext context;
    private final HybridLogicalClock orderClock;
    private final ByteSink record = new ByteSink();

    /** The streams by origin and epoch. An origin has at least one. */
    private final NavigableMap<Long, NavigableMap<Long, LogStream>> origins = new TreeMap<>();

    private HistoryRule rule;
    private @Nullable LogStream own;

    LogStorage(long key, HistoryRule rule, LogContext context) {
        this.key = key;
        this.rule = rule;
        this.context = context;
        this.directory = context.directory().of(key);
        this.orderClock = HybridLogicalClock.ofMicros(context.clock());
    }

    /**
     * Loads the streams and begins a new epoch.
     *
     * @param hasLostEvents whether this node has failed to write events since its last stream
     */
    void open(boolean hasLostEvents) throws IOException {
        PrivateFiles.createDirectories(directory);
        PrivateFiles.syncDirectory(context.directory().path());
        for (Path file : LogDirectory.list(directory)) {
            Optional<StreamId> id = StreamId.parse(file.getFileName().toString());
            if (id.isPresent()) {
                orderClock.observe(add(id.get()).lastOrder());
            }
        }
        LogStream previous = latestOf(context.nodes().self());
        if (previous != null) {
            previous.sealIfIntact(context.systemBootId());
        }
        beginEpoch(hasLostEvents);
    }

    private LogStream add(StreamId id) throws IOException {
        var stream = new LogStream(directory, id, rule);
        origins.computeIfAbsent(id.origin(), origin -> new TreeMap<>()).put(id.epoch(), stream);
        return stream;
    }

    private void beginEpoch(boolean hasLostEvents) throws IOException {
        long origin = context.nodes().self();
        LogStream previous = latestOf(origin);
        long epoch =
                Math.max(
                        context.clock().millis(), previous == null ? 1 : previous.id().epoch() + 1);
        long salt = RANDOM.nextLong();
        StreamId id;
        if (hasLostEvents || (previous != null && !previous.isSealed())) {
            LOG.warn("Events of the history of {} may be lost; readers will get a gap", rule.uri());
            id = new StreamId(origin, epoch, epoch, StreamId.BASE_AFTER_LOSS, salt);
        } else if (previous == null) {
            id = new StreamId(origin, epoch, epoch, StreamId.BASE_OF_NEW_LOG, salt);
        } else {
            id = new StreamId(origin, epoch, previous.id().lineage(), previous.end(), salt);
        }
        LogStream stream = add(id);
        own = stream;
        stream.beginWriting(context.systemBootId());
    }

    long key() {
        return key;
    }

    /** Returns the stream to which this node appends. */
    LogStream own() {
        return Objects.requireNonNull(own);
    }

    Set<Long> origins() {
        return origins.keySet();
    }

    /** Returns the streams of an origin by epoch. The result must not be modified. */
    NavigableMap<Long, LogStream> streamsOf(long origin) {
        return origins.getOrDefault(origin, Collections.emptyNavigableMap());
    }

    @Nullable LogStream latestOf(long origin) {
        var latest = streamsOf(origin).lastEntry();
        return latest == null ? null : latest.getValue();
    }

    /** Returns a snapshot of the streams, ordered by origin and epoch. */
    List<LogStream> streams() {
        var all = new ArrayList<LogStream>();
        origins.values().forEach(streams -> all.addAll(streams.values()));
        return all;
    }

    /** Returns the position after all committed events. */
    Position latest() {
        var marks = new TreeMap<Long, Position.Mark>();
        for (LogStream stream : streams()) {
            marks.put(stream.id().origin(), new Position.Mark(stream.id().epoch(), stream.end()));
        }
        return new Position(key, marks);
    }

    long count() {
        return streams().stream().mapToLong(LogStream::count).sum();
    }

    long bytes() {
        return streams().stream().mapToLong(stream -> stream.end() - stream.start()).sum();
    }

    void setRule(HistoryRule newRule) throws IOException {
        boolean changesDurability = newRule.isDurable() != rule.isDurable();
        commit();
        rule = newRule;
        streams().forEach(stream -> stream.setRule(newRule));
        if (changesDurability) {
            own().seal(); // its marker describes the previous sync policy
            beginEpoch(false);
        }
    }

    /** Begins an epoch under the node's new name, if it has been given one. */
    void followNodeName() throws IOException {
        if (own().id().origin() != context.nodes().self()) {
            own().seal();
            beginEpoch(false);
        }
    }

    /** Buffers an event that was published on this node. */
    void append(long publication, Uri topic, byte[] body) throws IOException {
        long order = orderClock.next();
        long index = own().nextIndex();
        var event = new LoggedEvent(publication, context.clock().millis(), topic, body);
        LogEntry.encode(record, own().id(), order, index, event);
        own().append(record.array(), record.length(), order, index);
    }

    /** Buffers the records of another node's chunk that this copy lacks. */
    void append(Chunk chunk) throws IOException {
        StreamId id = chunk.stream();
        LogStream stream = streamsOf(id.origin()).get(id.epoch());
        if (stream == null) {
            commit(); // a stream on disk implies that its predecessors are complete
            stream = add(id);
        }
        if (stream == own || !stream.id().equals(id)) {
            return;
        }
        if (chunk.offset() > stream.appendOffset()) {
            stream.restartAt(chunk.offset());
        }
        long offset = chunk.offset();
        for (byte[] bytes : chunk.records()) {
            var next = new JournalRecord(offset, bytes);
            if (offset == stream.appendOffset()) {
                LogEntry entry = LogEntry.decode(id, next);
                if (entry == null) {
                    throw new IOException("another node has sent a malformed record");
                }
                orderClock.observe(entry.order());
                stream.append(bytes, bytes.length, entry.order(), entry.index());
            }
            offset = next.end();
        }
        if (chunk.isSealed() && offset == stream.appendOffset() && !stream.isSealed()) {
            stream.seal();
        }
        if (id.origin() == own().id().origin() && id.epoch() > own().id().epoch()) {
            // The disk was replaced and the clock set back. Readers would skip the current epoch.
            own().seal();
            beginEpoch(true);
        }
    }

    /** Reports a loss to readers if a node that will not return may have held further events. */
    void abandon(long origin) throws IOException {
        LogStream latest = latestOf(origin);
        if (latest != null && latest != own && !latest.isSealed()) {
            commit();
            long epoch = latest.id().epoch() + 1;
            add(new StreamId(origin, epoch, epoch, StreamId.BASE_AFTER_LOSS, 0)).seal();
        }
    }

    void commit() throws IOException {
        for (LogStream stream : streams()) {
            stream.commit();
        }
    }

    /**
     * Evicts the oldest events of all origins until the rule's limits hold. Requires a commit.
     *
     * @return whether more events remain to be evicted
     */
    boolean evict() throws IOException {
        List<LogStream> streams = streams();
        long oldestTime =
                rule.age().isZero()
                        ? Long.MIN_VALUE
                        : context.clock().millis() - rule.age().toMillis();
        int evicted = 0;
        while (evicted < MAX_EVICTIONS_PER_ROUND && evictOldest(streams, oldestTime)) {
            evicted++;
        }
        for (LogStream stream : streams) {
            if (isRedundant(stream)) {
                streamsOf(stream.id().origin()).remove(stream.id().epoch());
                stream.delete();
            } else {
                stream.endEviction();
            }
        }
        return evicted == MAX_EVICTIONS_PER_ROUND;
    }

    private boolean evictOldest(List<LogStream> streams, long oldestTime) throws IOException {
        LogStream oldestStream = null;
        LogStream.Head oldest = null;
        long count = 0;
        long bytes = 0;
        for (LogStream stream : streams) {
            LogStream.Head head = stream.head();
            count += stream.count();
            bytes += stream.end() - stream.start();
            if (head != null && (oldest == null || head.order() < oldest.order())) {
                oldestStream = stream;
                oldest = head;
            }
        }
        if (oldest == null || oldestStream == null) {
            return false;
        }
        boolean exceedsLimit =
                count > rule.events() || bytes > rule.bytes() || oldest.timeMillis() < oldestTime;
        if (exceedsLimit) {
            oldestStream.evict(oldest);
        }
        return exceedsLimit;
    }

    /**
     * Returns whether a stream is empty and its successor's base tells where it ended. The last
     * stream of a lineage stays as the evidence of a gap for old positions.
     */
    private boolean isRedundant(LogStream stream) {
        var next = streamsOf(stream.id().origin()).higherEntry(stream.id().epoch());
        return stream.isEmpty()
                && next != null
                && next.getValue().id().supersedes(stream.id(), stream.end());
    }

    /** Makes the next epoch report a loss even after a restart, as far as the disk allows. */
    void markIncomplete() {
        LogStream latest = latestOf(context.nodes().self());
        try {
            if (latest != null) {
                latest.markIncomplete();
            }
        } catch (IOException e) {
            LOG.warn("Failed to record a loss in the history of {}: {}", rule.uri(), e.toString());
        }
    }

    @Override
    public void close() {
        for (LogStream stream : streams()) {
            try {
                stream.close();
            } catch (IOException e) {
                LOG.warn("Failed to close the history of {}: {}", rule.uri(), e.toString());
            }
        }
    }
}
