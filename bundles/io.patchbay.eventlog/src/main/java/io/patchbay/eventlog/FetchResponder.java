package io.patchbay.eventlog;

import io.patchbay.eventlog.ReplicationMessage.Copy;
import io.patchbay.eventlog.ReplicationMessage.Fetch;
import io.patchbay.eventlog.ReplicationMessage.Records;
import io.patchbay.support.journal.JournalRecord;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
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
    private static final int CHUNK_BYTES = 64;

    private final LogStorage storage;
    private final Fetch fetch;
    private final Map<Long, NavigableMap<Long, Copy>> copies = new HashMap<>();
    private final List<Chunk> chunks = new ArrayList<>();
    private final long maxRecordBytes;
    private long remainingBytes;
    private boolean hasRecords;

    FetchResponder(LogStorage storage, Fetch fetch, int maxMessageBytes) {
        this.storage = storage;
        this.fetch = fetch;
        this.remainingBytes = Math.min(MAX_RESPONSE_BYTES, maxMessageBytes / 8);
        this.maxRecordBytes = maxMessageBytes - 2 * remainingBytes;
        for (Copy copy : fetch.copies()) {
            copies.computeIfAbsent(copy.stream().origin(), origin -> new TreeMap<>())
                    .put(copy.stream().epoch(), copy);
        }
    }

    Records respond() throws IOException {
        for (LogStream stream : storage.streams()) {
            if (isWanted(stream) && !add(stream)) {
                return new Records(fetch.log(), fetch.id(), false, chunks);
            }
        }
        return new Records(fetch.log(), fetch.id(), true, chunks);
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
        if (comesFromOrigin) {
            return false;
        }
        Copy copy = copiesOf(id).get(id.epoch());
        if (copy == null) {
            var successor = copiesOf(id).higherEntry(id.epoch());
            boolean wasEvicted =
                    successor != null && stream.isSupersededBy(successor.getValue().stream());
            return !wasEvicted;
        }
        boolean lacksSeal = stream.isSealed() && !copy.isSealed() && copy.end() == stream.end();
        return copy.stream().equals(id) && (copy.end() < stream.end() || lacksSeal);
    }

    /** Adds a chunk of the stream, and returns whether it reaches the end. */
    private boolean add(LogStream stream) throws IOException {
        if (remainingBytes < CHUNK_BYTES) {
            return false;
        }
        remainingBytes -= CHUNK_BYTES;
        Copy copy = copiesOf(stream.id()).get(stream.id().epoch());
        long offset = Math.max(stream.start(), copy == null ? 0 : copy.end());
        long end = offset;
        var records = new ArrayList<byte[]>();
        try (LogStream.Reader reader = stream.read(offset, remainingBytes)) {
            while (end < stream.end()) {
                JournalRecord record = reader.nextRecord();
                if (record != null
                        && record.position() == end
                        && record.bytes().length <= maxRecordBytes) {
                    if (!tryReserve(record)) {
                        break;
                    }
                    records.add(record.bytes());
                    end = record.end();
                } else {
                    // Skips what is corrupt or exceeds the channel's limit. Readers get a gap.
                    if (records.isEmpty()) {
                        offset = end = resumeOffset(stream, record, end);
                    }
                    break;
                }
            }
        }
        stream.onSent(end);
        boolean isAtEnd = end == stream.end();
        chunks.add(new Chunk(stream.id(), offset, isAtEnd && stream.isSealed(), records));
        return isAtEnd;
    }

    /** The first record always fits, so that every response makes progress. */
    private boolean tryReserve(JournalRecord record) {
        long size = record.end() - record.position();
        if (hasRecords && size > remainingBytes) {
            return false;
        }
        hasRecords = true;
        remainingBytes -= size;
        return true;
    }

    private static long resumeOffset(LogStream stream, @Nullable JournalRecord next, long offset) {
        if (next == null) {
            return stream.end();
        }
        return next.position() == offset ? next.end() : next.position();
    }
}
