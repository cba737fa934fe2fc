package io.patchbay.eventlog;

import io.patchbay.eventlog.ReplicationMessage.Copy;
import io.patchbay.eventlog.ReplicationMessage.Fetch;
import io.patchbay.eventlog.ReplicationMessage.Hole;
import io.patchbay.eventlog.ReplicationMessage.Records;
import io.patchbay.journal.JournalRecord;
import io.patchbay.support.disk.CopyState;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Builds the response to one {@link Fetch}. The streams of an origin are sent in the order of their
 * epochs, each completely before the next, which readers rely on to tell a gap from a delay.
 */
final class FetchResponder {
    private static final int MAX_RESPONSE_BYTES = 1 << 20;

    /** The room for the fields of a chunk. */
    private static final int CHUNK_BYTES = 80;

    private final LogStorage storage;
    private final Fetch fetch;
    private final Map<Long, NavigableMap<Long, Copy>> copies = new HashMap<>();
    private final List<Chunk> chunks = new ArrayList<>();
    private final long maxRecordBytes;
    private final long ownTarget;
    private long roomBytes;
    private long remainingBytes;

    /** Whether the next record is sent whatever its size, so that the response makes progress. */
    private boolean acceptsAnySize;

    /**
     * @param ownTarget the offset of this node's stream after which no events count as remaining. A
     *     node could otherwise never catch up with a fast publisher
     */
    FetchResponder(LogStorage storage, Fetch fetch, Peer peer, long ownTarget) {
        int maxBytes = Math.min(MAX_RESPONSE_BYTES, peer.maxMessageBytes() / 8);
        this.storage = storage;
        this.fetch = fetch;
        this.ownTarget = ownTarget;
        this.acceptsAnySize = peer.isWindowOpen();
        this.roomBytes = acceptsAnySize ? maxBytes : Math.min(maxBytes, Peer.SMALL_RESPONSE_BYTES);
        this.maxRecordBytes = peer.maxMessageBytes() - 2L * maxBytes;
        for (Copy copy : fetch.copies()) {
            copies.computeIfAbsent(copy.stream().origin(), origin -> new TreeMap<>())
                    .put(copy.stream().epoch(), copy);
        }
    }

    Records respond() throws IOException {
        for (Hole hole : fetch.holes()) {
            addRepair(hole);
        }
        List<LogStream> streams = storage.streams();
        // The events of this node come last, because they keep growing.
        streams.sort(
                Comparator.comparing(
                        stream -> stream.id().origin() == storage.own().id().origin()));
        for (LogStream stream : streams) {
            if (isWanted(stream)) {
                addTail(stream);
            }
        }
        boolean isIncomplete = remainingBytes == 0 && storage.is(CopyState.COPYING);
        long remaining = isIncomplete ? Records.INCOMPLETE : remainingBytes;
        return new Records(fetch.log(), fetch.id(), remaining, chunks);
    }

    private NavigableMap<Long, Copy> copiesOf(StreamId id) {
        return copies.getOrDefault(id.origin(), Collections.emptyNavigableMap());
    }

    private boolean isWanted(LogStream stream) {
        StreamId id = stream.id();
        boolean comesFromOrigin =
                stream != storage.own()
                        && stream == storage.latestOf(id.origin())
                        && fetch.connectedOrigins().contains(id.origin());

        Copy copy = copiesOf(id).get(id.epoch());
        if (copy == null) {
            var successor = copiesOf(id).higherEntry(id.epoch());
            boolean wasEvicted =
                    successor != null && stream.isSupersededBy(successor.getValue().stream());
            return !wasEvicted;
        }
        boolean lacksSeal = stream.isSealed() && !copy.isSealed() && copy.end() == stream.end();
        return !comesFromOrigin
                && copy.stream().equals(id)
                && (copy.end() < stream.end() || lacksSeal);
    }

    private boolean isFull() {
        return remainingBytes > 0 || roomBytes < CHUNK_BYTES;
    }

    private void addRepair(Hole hole) throws IOException {
        LogStream stream = storage.streamsOf(hole.stream().origin()).get(hole.stream().epoch());
        if (stream == null || !stream.id().equals(hole.stream())) {
            return;
        }
        long to = Math.min(hole.range().end(), stream.end());
        long from = Math.max(hole.range().start(), stream.start());
        if (from > hole.range().start() && !endsWith(stream)) {
            add(stream, hole.range().start(), false, List.of(), new byte[0]); // tells the start
        }
        long reached = addRecords(stream, from, to);
        remainingBytes += Math.max(0, to - reached);
    }

    private boolean endsWith(LogStream stream) {
        return !chunks.isEmpty() && chunks.getLast().stream().equals(stream.id());
    }

    /** Adds what follows the end of the other node's copy. */
    private void addTail(LogStream stream) throws IOException {
        Copy copy = copiesOf(stream.id()).get(stream.id().epoch());
        long copyEnd = copy == null ? 0 : copy.end();
        long from = Math.max(stream.start(), copyEnd);
        long target = stream == storage.own() ? Math.min(ownTarget, stream.end()) : stream.end();
        // A seal without a successor would state that the origin has stopped.
        boolean followsSeal = !chunks.isEmpty() && chunks.getLast().isSealed();
        if (isFull() && !followsSeal) {
            remainingBytes += Math.max(1, target - from);
            return;
        }
        byte[] evictedTopics = copyEnd < from ? evictedTopicsOf(stream) : new byte[0];
        long reached = addRecords(stream, from, stream.end());
        add(
                stream,
                reached,
                reached == stream.end() && stream.isSealed(),
                List.of(),
                evictedTopics);
        stream.onSent(reached);
        remainingBytes += Math.max(0, target - reached);
    }

    private byte[] evictedTopicsOf(LogStream stream) {
        EvictedTopics topics = storage.evictedTopicsOf(stream.id().origin());
        boolean followsEviction =
                stream.start() > stream.id().base()
                        || storage.streamsOf(stream.id().origin()).firstKey()
                                == stream.id().epoch();
        return followsEviction
                        && topics.encodedBytes() <= maxRecordBytes
                        && tryReserve(topics.encodedBytes())
                ? topics.encode()
                : new byte[0];
    }

    /**
     * Adds the records of a range, and returns the offset that it has reached. It skips those that
     * are damaged or exceed the channel's limit, which leaves a hole on the other node.
     */
    private long addRecords(LogStream stream, long from, long to) throws IOException {
        long offset = from;
        List<byte[]> records = null;
        try (LogStream.Reader reader = stream.read(from, roomBytes)) {
            while (offset < to && !isFull()) {
                JournalRecord record = reader.recordAt(offset);
                if (record == null || record.bytes().length > maxRecordBytes) {
                    offset = record == null ? stream.resumeAfter(offset) : record.end();
                    records = null;
                    continue;
                }
                if (!tryReserve(record.end() - offset)) {
                    break;
                }
                if (records == null) {
                    records = new ArrayList<>();
                    add(stream, offset, false, records, new byte[0]);
                }
                records.add(record.bytes());
                offset = record.end();
            }
        }
        return offset;
    }

    private void add(
            LogStream stream,
            long offset,
            boolean isSealed,
            List<byte[]> records,
            byte[] evictedTopics) {
        roomBytes -= CHUNK_BYTES;
        chunks.add(
                new Chunk(stream.id(), stream.start(), offset, isSealed, records, evictedTopics));
    }

    private boolean tryReserve(long bytes) {
        if (!acceptsAnySize && bytes > roomBytes) {
            return false;
        }
        acceptsAnySize = false;
        roomBytes -= bytes;
        return true;
    }
}
