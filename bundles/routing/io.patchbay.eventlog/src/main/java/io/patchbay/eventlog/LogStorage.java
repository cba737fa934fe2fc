package io.patchbay.eventlog;

import io.patchbay.journal.JournalRecord;
import io.patchbay.spi.history.LogId;
import io.patchbay.spi.history.LoggedEvent;
import io.patchbay.spi.realm.HistoryRule;
import io.patchbay.support.concurrent.HybridLogicalClock;
import io.patchbay.support.disk.CopyState;
import io.patchbay.support.disk.DamageReports;
import io.patchbay.support.disk.DataOwner;
import io.patchbay.support.disk.PrivateFiles;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.ByteSink;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * This node's copy of one log: the streams of all origins, and their retention. After an {@link
 * IOException} it must be closed. Confined to the thread of the logs.
 */
final class LogStorage implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogStorage.class);

    private static final SecureRandom RANDOM = new SecureRandom();

    /** Keeps a lowered limit from occupying the thread. */
    private static final int MAX_EVICTIONS_PER_ROUND = 50_000;

    private static final int INDEXED_BYTES_PER_ROUND = 512 << 10;
    private static final long SCRUB_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();
    private static final String HANDED_OVER = "handed-over";

    private final String dataId;
    private final long key;
    private final TopicKeys keys;
    private final DataOwner owner;
    private final Path directory;
    private final LogContext context;
    private final HybridLogicalClock orderClock;
    private final RetentionClock retentionClock;

    /** The streams by origin and epoch. An origin has at least one. */
    private final NavigableMap<Long, NavigableMap<Long, LogStream>> origins = new TreeMap<>();

    private final Map<Long, EvictedTopics> evictedTopics = new HashMap<>();
    private HistoryRule rule;
    private @Nullable LogStream own;
    private Consumer<int[]> onAppended = topicKeys -> {};
    private boolean isHandedOver;
    private long holesFound;
    private long reportedHoles;
    private long changes;
    private long scrubbedAtNanos;
    private @Nullable OldestEvent oldestEvent;
    private long oldestOrder = Long.MIN_VALUE;

    /** Whether the latest eviction was needed to stay within the current size limits. */
    private boolean isFull;

    /** The event that will be evicted next. */
    record OldestEvent(StreamId stream, LogStream.Head head) {}

    LogStorage(String dataId, LogId id, HistoryRule rule, LogContext context) {
        this.dataId = dataId;
        this.key = Keys.ofData(dataId);
        this.owner = EventLog.ownerOf(id);
        this.keys = new TopicKeys(id);
        this.scrubbedAtNanos = context.loop().nanoTime();

        this.rule = rule;
        this.context = context;
        this.directory = context.directory().of(dataId);
        this.orderClock = HybridLogicalClock.ofMicros(context.clock());
        this.retentionClock = new RetentionClock(context.clock(), context.loop()::nanoTime);
    }

    /** Loads the streams, which may then be evicted. */
    void load() throws IOException {
        PrivateFiles.createDirectories(directory);
        PrivateFiles.syncDirectory(context.directory().path());
        long lastOrder = 0;
        for (StreamId id : storedStreams()) {
            lastOrder = Math.max(lastOrder, add(id).lastOrder());
        }
        orderClock.observe(lastOrder);
        retentionClock.start(
                lastOrder == 0 ? Long.MAX_VALUE : orderClock.toInstant(lastOrder).toEpochMilli());
        isHandedOver = Files.exists(directory.resolve(HANDED_OVER));
        if (is(CopyState.COPYING) && !context.nodes().members().isEmpty()) {
            setHandedOver(true); // the marker may have been lost with the disk
        }
    }

    /** Returns whether this copy is in a state of its lifecycle. */
    boolean is(CopyState state) {
        return context.lifecycle().is(dataId, state);
    }

    String dataId() {
        return dataId;
    }

    /** Ends the report that the directory has vanished, because another node has supplied it. */
    void onRestoredFromSource() {
        DamageReports.resolve(directory);
    }

    /** Ends the reports of losses of unknown size. The holes that remain are lost. */
    void onSyncedWithAllMembers() {
        DamageReports.resolve(directory);
        streams().forEach(LogStream::confirmEnd);
        if (reportedHoles != holesFound) {
            reportedHoles = holesFound;
            streams().forEach(LogStream::reportHoles);
        }
    }

    /**
     * Returns whether other nodes may believe that they have all events of this node, because it
     * has stopped in order. They would then report no gap if it were removed or replaced.
     */
    boolean isHandedOver() {
        return isHandedOver;
    }

    void setHandedOver(boolean value) throws IOException {
        if (value && !isHandedOver) {
            Files.write(directory.resolve(HANDED_OVER), new byte[0]);
            PrivateFiles.syncDirectory(directory);
        } else if (!value && isHandedOver) {
            Files.deleteIfExists(directory.resolve(HANDED_OVER));
        }
        isHandedOver = value;
    }

    /** Returns the streams that have a directory or a commit mark, ordered by origin and epoch. */
    private List<StreamId> storedStreams() throws IOException {
        return LogDirectory.list(directory).stream()
                .map(file -> file.getFileName().toString().replace(LogStream.MARK_SUFFIX, ""))
                .distinct()
                .flatMap(name -> StreamId.parse(name).stream())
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
        boolean areFormerNamesIntact =
                sealFormerNames(previous == null ? 0 : previous.id().epoch());
        beginEpoch(hasLostEvents || !areFormerNamesIntact);
    }

    /**
     * Seals what this node has written under other names after an epoch. No stream will continue
     * those and report their loss. The default name changes whenever a container is created again.
     *
     * @return whether all of them are complete
     */
    private boolean sealFormerNames(long epoch) throws IOException {
        boolean areIntact = true;
        for (long origin : origins()) {
            LogStream latest = Objects.requireNonNull(latestOf(origin));
            if (latest.id().epoch() > epoch && !context.nodes().members().contains(origin)) {
                latest.sealIfIntact(context.systemBootId());
                areIntact &= latest.isSealed();
            }
        }
        return areIntact;
    }

    private LogStream add(StreamId id) throws IOException {
        var stream = new LogStream(directory, id, rule, owner, keys, context.indexMemory());
        changes++;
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

    TopicKeys keys() {
        return keys;
    }

    /** Sets the listener for the keys of each appended event. */
    void setListener(Consumer<int[]> listener) {
        onAppended = listener;
    }

    /** Returns a number that increases whenever a stream gets a hole. */
    long holesFound() {
        for (LogStream stream : streams()) {
            holesFound += stream.takeNewHoles();
        }
        return holesFound;
    }

    /** Returns a number that increases with every change other than an append or an eviction. */
    long changes() {
        return changes + holesFound();
    }

    EvictedTopics evictedTopicsOf(long origin) {
        return evictedTopics.computeIfAbsent(
                origin,
                absent ->
                        new EvictedTopics(
                                directory.resolve(Keys.hex(origin) + ".evicted"),
                                context.indexMemory(),
                                context.loop().nanoTime()));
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

    /** Returns the time of the oldest event as of the last {@link #evict}, or {@code null}. */
    @Nullable Instant oldestTime() {
        return oldestEvent == null ? null : Instant.ofEpochMilli(oldestEvent.head.timeMillis());
    }

    /** See {@link ClearedTopics#filterOf}. */
    Predicate<LogEntry> clearedEvents(int topicKey) {
        return context.clearedTopics().filterOf(key, topic -> hasKey(topic, topicKey));
    }

    private boolean hasKey(Uri topic, int topicKey) {
        return topicKey == TopicKeys.ANY
                || IntStream.of(keys.ofTopic(topic)).anyMatch(it -> it == topicKey);
    }

    /** Returns a position before which a pattern has no readable events. */
    Position startOf(MatchPolicy match, Uri pattern) {
        return match == MatchPolicy.EXACT
                ? context.clearedTopics().startOf(key, pattern)
                : Position.startOf(key);
    }

    /** Returns whether events of a pattern may be lost before its oldest readable ones. */
    boolean isTruncated(MatchPolicy match, Uri pattern) throws IOException {
        Position start = startOf(match, pattern);
        try (var cursor =
                new LogCursor(this, context.nodes(), start, keys.ofPattern(match, pattern), 0)) {
            return cursor.isAtGap();
        }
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
        isFull &= newRule.events() <= rule.events() && newRule.bytes() <= rule.bytes();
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
        if (own().isSealed()) {
            beginEpoch(false); // the node was about to be decommissioned
        }
        long order = orderClock.next();
        oldestOrder = Math.min(oldestOrder, order);
        long index = own().nextIndex();
        long time = retentionClock.timeOfNewEvent(rule.age());
        var event = new LoggedEvent(publication, time, topic, body);
        var record = new ByteSink();
        LogEntry.encode(record, own().id(), order, index, event);
        int[] topicKeys = keys.ofTopic(topic);
        own().append(record.array(), record.length(), order, index, topicKeys);
        onAppended.accept(topicKeys);
    }

    /** Buffers or repairs the records of another node that this copy lacks. */
    void append(List<Chunk> chunks) throws IOException {
        var ended = new ArrayList<LogStream>();
        for (Chunk chunk : chunks) {
            LogStream stream = findOrAdd(chunk.stream());
            if (stream.id().equals(chunk.stream())
                    && append(stream, chunk)
                    && chunk.isSealed()
                    && !stream.isSealed()) {
                ended.add(stream);
            }
        }
        for (LogStream stream : ended) {
            stream.seal(); // last, because a seal without a successor means an orderly stop
        }
    }

    /** Returns whether a chunk begins in a hole of this copy. */
    boolean isRepair(Chunk chunk) {
        LogStream stream = streamsOf(chunk.stream().origin()).get(chunk.stream().epoch());
        return stream != null && stream.holeAt(chunk.offset()) != null;
    }

    private LogStream findOrAdd(StreamId id) throws IOException {
        LogStream stream = streamsOf(id.origin()).get(id.epoch());
        if (stream == null) {
            commit(); // a stream on disk implies that its predecessors are complete
            if (mayHaveBeenSkipped(id)) {
                beginEpochAfterLoss();
            }
            stream = add(id);
        }
        return stream;
    }

    /** Returns whether readers were led past a stream, from an earlier stop to a replaced disk. */
    private boolean mayHaveBeenSkipped(StreamId id) {
        var previous = streamsOf(id.origin()).lowerEntry(id.epoch());
        LogStream next = successorOf(id);
        return !is(CopyState.COPYING)
                && previous != null
                && previous.getValue().isSealed()
                && next != null
                && next.id().lineage() > id.epoch()
                && next.id().base() != StreamId.BASE_AFTER_LOSS;
    }

    /** Returns whether the copy now ends where the chunk does. */
    private boolean append(LogStream stream, Chunk chunk) throws IOException {
        stream.onEvictedElsewhere(chunk.start());
        evictedTopicsOf(stream.id().origin()).replaceIfNewer(chunk.evictedTopics());
        var records = new ArrayList<JournalRecord>(chunk.records().size());
        long end = chunk.offset();
        for (byte[] bytes : chunk.records()) {
            records.add(new JournalRecord(end, bytes));
            end = records.getLast().end();
        }
        if (chunk.offset() < stream.end() && stream.repair(records)) {
            oldestOrder = Long.MIN_VALUE;
            changes++;
        }
        if (stream == own) {
            return false;
        }
        skip(stream, chunk.offset());
        for (JournalRecord record : records) {
            if (record.position() == stream.appendOffset()) {
                append(stream, record);
            }
        }
        if (provesRollback(stream)) {
            beginEpochAfterLoss();
        }
        return end == stream.appendOffset();
    }

    private void append(LogStream stream, JournalRecord record) throws IOException {
        LogEntry entry = stream.decode(record);
        if (entry == null) {
            skip(stream, record.end());
            return;
        }
        int[] topicKeys = keys.ofTopic(entry.event().topic());
        orderClock.observe(entry.order());
        oldestOrder = Math.min(oldestOrder, entry.order());
        stream.append(
                record.bytes(), record.bytes().length, entry.order(), entry.index(), topicKeys);
        onAppended.accept(topicKeys);
    }

    private void skip(LogStream stream, long offset) throws IOException {
        if (offset > stream.appendOffset()) {
            stream.skipTo(offset);
            changes++;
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
     * Gives up what no connected node has supplied: holes that have expired, and the last events of
     * each node that was removed without an orderly stop, for which readers get a gap.
     */
    void abandonMissingEvents() throws IOException {
        for (LogStream stream : streams()) {
            stream.evictExpiredHole();
        }
        for (long origin : context.nodes().removed()) {
            LogStream latest = latestOf(origin);
            if (latest != null && latest != own && !latest.isSealed()) {
                add(latest.id().removalMarker()).seal();
            }
        }
    }

    void commit() throws IOException {
        for (LogStream stream : streams()) {
            stream.commit();
        }
    }

    long unindexedBytes() {
        return streams().stream().mapToLong(LogStream::unindexedBytes).sum();
    }

    /** Verifies and indexes some events, and returns whether there were any. Requires a commit. */
    boolean index() throws IOException {
        for (LogStream stream : streams()) {
            if (stream.unindexedBytes() > 0) {
                stream.index(INDEXED_BYTES_PER_ROUND);
                return true;
            }
        }
        return false;
    }

    /** Looks for damage in events that nobody reads, and returns the number of bytes read. */
    long scrub(long maxBytes) throws IOException {
        long bytes = 0;
        for (LogStream stream : streams()) {
            bytes += bytes < maxBytes ? stream.scrub(maxBytes - bytes) : 0;
        }
        long now = context.loop().nanoTime();
        if (bytes > 0) {
            scrubbedAtNanos = now;
        } else if (now - scrubbedAtNanos >= SCRUB_INTERVAL_NANOS) {
            streams().forEach(LogStream::restartScrub);
        }
        return bytes;
    }

    /**
     * Evicts the oldest events of all origins until the rule's limits hold. Requires a commit.
     *
     * @return whether more events remain to be evicted
     */
    boolean evict() throws IOException {
        List<LogStream> streams = streams();
        long oldestTime = retentionClock.expiredBefore(rule.age());
        int evicted = 0;
        while (evicted < MAX_EVICTIONS_PER_ROUND && evictOldest(streams, oldestTime)) {
            evicted++;
        }
        for (LogStream stream : streams) {
            if (stream.endEviction()) {
                evictedTopicsOf(stream.id().origin()).onEventsDeleted();
            }
            if (isRedundant(stream)) {
                streamsOf(stream.id().origin()).remove(stream.id().epoch());
                stream.delete();
            }
        }
        evictedTopics.values().forEach(topics -> topics.saveIfDue(context.loop().nanoTime()));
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
            bytes += head == null ? 0 : stream.end() - head.offset();
            if (head != null && (oldest == null || head.order() < oldest.order())) {
                oldestStream = stream;
                oldest = head;
            }
        }
        if (oldest == null || oldestStream == null) {
            oldestEvent = null;
            oldestOrder = Long.MAX_VALUE;
            return false;
        }
        oldestEvent = new OldestEvent(oldestStream.id(), oldest);
        oldestOrder = oldest.order();
        boolean isTooLarge =
                (rule.hasEventLimit() && count > rule.events()) || bytes > rule.bytes();
        boolean exceedsLimit = isTooLarge || oldest.timeMillis() < oldestTime;
        if (exceedsLimit) {
            isFull = isTooLarge;
            evict(streams, oldestStream, oldest);
        }
        return exceedsLimit;
    }

    private void evict(List<LogStream> streams, LogStream stream, LogStream.Head head)
            throws IOException {
        StreamId id = stream.id();
        for (LogStream other : streams) {
            boolean isOnlyHoles = !other.isEmpty() && other.count() == 0;
            if (isOnlyHoles
                    && other.id().origin() == id.origin()
                    && other.id().epoch() < id.epoch()) {
                other.evictBefore(other.end());
            }
        }
        evictedTopicsOf(id.origin())
                .add(keys.ofTopic(head.topic()), id.lineage(), head.offset(), head.end());
        stream.evict(head);
    }

    /**
     * Returns the order of the oldest event, or a lower number until the next {@link #evict} has
     * found it. It is {@link Long#MAX_VALUE} if there is no event.
     *
     * <p>A full copy returns {@link Long#MIN_VALUE}, because it has evicted nothing too early. A
     * node that never received a large evicted event may have room for a few older ones.
     */
    long oldestOrder() {
        return isFull ? Long.MIN_VALUE : oldestOrder;
    }

    /**
     * Returns the oldest event as of the last {@link #evict}, or {@code null} if there is none or
     * only the {@link RetentionClock} keeps it.
     */
    @Nullable OldestEvent oldestUnexpiredEvent() {
        boolean isExpired =
                oldestEvent != null
                        && !rule.age().isZero()
                        && oldestEvent.head.timeMillis()
                                < context.clock().millis() - rule.age().toMillis();
        return isExpired ? null : oldestEvent;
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
        } catch (IOException | RuntimeException | LinkageError e) {
            LOG.warn("Failed to record a loss in the history of {}: {}", rule.uri(), e.toString());
        }
    }

    @Override
    public void close() {
        evictedTopics.values().forEach(EvictedTopics::close);
        for (LogStream stream : streams()) {
            try {
                stream.close();
            } catch (IOException e) {
                LOG.warn("Failed to close the history of {}: {}", rule.uri(), e.toString());
            }
        }
    }
}
