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

    /** Loads the streams, which may then be evicted. */
    void load() throws IOException {
        PrivateFiles.createDirectories(directory);
        PrivateFiles.syncDirectory(context.directory().path());
        for (StreamId id : storedStreams()) {
            orderClock.observe(add(id).lastOrder());
        }
    }

    /** Returns the streams on disk, ordered by origin and epoch. */
    private List<StreamId> storedStreams() throws IOException {
        return LogDirectory.list(directory).stream()
                .flatMap(file -> StreamId.parse(file.getFileName().toString()).stream())
                .toList();
    }

    /**
     * Begins the first epoch after {@link #load}.
     *
     * @param hasLostEvents whether this node has failed to write events since its last stream
     */
    void beginWriting(boolean hasLostEvents) throws IOException {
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

    /** Continues in a stream before which every reader gets a gap. */
    void beginEpochAfterLoss() throws IOException {
        LogStream previous = own();
        previous.commit();
        beginEpoch(true);
        previous.seal(); // last, so that a crash cannot hide the loss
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

    /** Returns the size of the retained events after a position, without reading them. */
    long bytesAfter(Position position) {
        long bytes = 0;
        for (long origin : origins()) {
            Position.Mark mark = position.marks().getOrDefault(origin, Position.Mark.NONE);
            for (LogStream stream : streamsOf(origin).tailMap(mark.epoch()).values()) {
                long offset = stream.id().epoch() == mark.epoch() ? mark.offset() : 0;
                bytes += Math.max(0, stream.end() - Math.max(offset, stream.start()));
            }
        }
        return bytes;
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
        var record = new ByteSink();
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
                LogEntry entry = stream.decode(next);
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
        if (provesRollback(stream)) {
            beginEpochAfterLoss();
        }
    }

    /**
     * Returns whether another node has returned events of this node that its current lineage skips.
     * The disk was then restored from a snapshot, or replaced while the clock was set back.
     */
    private boolean provesRollback(LogStream returned) {
        StreamId id = returned.id();
        if (id.origin() != own().id().origin() || id.epoch() < own().id().lineage()) {
            return false;
        }
        if (id.epoch() > own().id().epoch()) {
            return true;
        }
        LogStream next = Objects.requireNonNull(successorOf(id));
        return !next.id().continues(id, returned.appendOffset());
    }

    /**
     * Reports a loss to readers for each node that will not return. Even one that has sealed its
     * stream may have started again and acknowledged events without reaching another node.
     */
    void abandonRemovedNodes() throws IOException {
        for (long origin : context.nodes().removed()) {
            LogStream latest = latestOf(origin);
            if (latest != null && latest != own && !latest.id().marksRemoval()) {
                add(latest.id().removalMarker()).seal();
            }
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

    private boolean isRedundant(LogStream stream) {
        LogStream next = successorOf(stream.id());
        return stream.isEmpty() && next != null && stream.isSupersededBy(next.id());
    }

    private @Nullable LogStream successorOf(StreamId id) {
        var next = streamsOf(id.origin()).higherEntry(id.epoch());
        return next == null ? null : next.getValue();
    }

    /**
     * Makes the next epoch report a loss even after a restart, as far as the disk allows. Works
     * even if the streams could not be loaded.
     */
    void markIncomplete() {
        try {
            for (StreamId id : storedStreams().reversed()) {
                if (id.origin() == context.nodes().self()) {
                    LogStream.markIncomplete(directory.resolve(id.directoryName()));
                    return;
                }
            }
        } catch (IOException | RuntimeException e) {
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
