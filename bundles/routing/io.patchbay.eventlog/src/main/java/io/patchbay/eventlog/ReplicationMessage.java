package io.patchbay.eventlog;

import static io.patchbay.support.binary.LengthPrefixed.readList;
import static io.patchbay.support.binary.LengthPrefixed.writeList;

import io.patchbay.spi.cluster.UnknownData;
import io.patchbay.support.binary.LengthPrefixed;
import io.patchbay.support.disk.Range;
import io.patchbay.wamp.format.ByteSink;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A message of the {@code eventlog} protocol. */
sealed interface ReplicationMessage {
    int FETCH = 1;
    int RECORDS = 2;
    int RECEIPT = 3;

    /** Returns the key of the log. */
    long log();

    /**
     * Requests what the sender lacks, and confirms what it has written. The receiver holds the
     * request until it has something to send, the next one replaces it, or some seconds have
     * passed.
     *
     * @param id repeated in the response
     * @param isUrgent whether to respond even if the sender lacks nothing
     * @param connectedOrigins the nodes from which the sender fetches their current streams
     * @param copies the streams that the sender has
     * @param holes what the sender lacks within them
     * @param holeSpans spans the holes of each of the receiver's streams. Unlike those, it is part
     *     of every request
     * @param oldestOrder see {@link LogStorage#oldestOrder}
     */
    record Fetch(
            long log,
            long id,
            boolean isUrgent,
            List<Long> connectedOrigins,
            List<Copy> copies,
            List<Hole> holes,
            List<Hole> holeSpans,
            long oldestOrder)
            implements ReplicationMessage {}

    /** The state of a stream on the sender of a {@link Fetch}. */
    record Copy(StreamId stream, long end, boolean isSealed) {}

    /** A part of a {@link Copy} that is damaged, or that no node has supplied. */
    record Hole(StreamId stream, Range range) {}

    /**
     * The response to a {@link Fetch}.
     *
     * @param remainingBytes how much more the sender has, or one of the constants
     */
    record Records(long log, long id, long remainingBytes, List<Chunk> chunks)
            implements ReplicationMessage {
        /** States that the sender cannot access its copy. */
        static final long UNAVAILABLE = -1;

        /** States that the sender has no more, but that it has no complete copy. */
        static final long INCOMPLETE = -2;

        /** States that the sender has a copy, but lacks the rule with which to serve it. */
        static final long DETACHED = -3;

        /** Returns the size of the content of the chunks. */
        long bytes() {
            long bytes = 0;
            for (Chunk chunk : chunks) {
                bytes += chunk.evictedTopics().length;
                for (byte[] record : chunk.records()) {
                    bytes += record.length;
                }
            }
            return bytes;
        }
    }

    /** States that a large response has left the queues, whether it was of use or not. */
    record Receipt(long log, long bytes) implements ReplicationMessage {}

    default byte[] encode() {
        var sink = new ByteSink();
        switch (this) {
            case Fetch fetch -> {
                sink.put(FETCH, log());
                sink.putLong(fetch.id);
                sink.put(fetch.isUrgent ? 1 : 0);
                writeList(sink, fetch.connectedOrigins, sink::putLong);
                writeList(sink, fetch.copies, copy -> write(sink, copy));
                writeList(sink, fetch.holes, hole -> write(sink, hole));
                writeList(sink, fetch.holeSpans, hole -> write(sink, hole));
                sink.putLong(fetch.oldestOrder);
            }
            case Records records -> {
                sink.put(RECORDS, log());
                sink.putLong(records.id);
                sink.putLong(records.remainingBytes);
                writeList(sink, records.chunks, chunk -> write(sink, chunk));
            }
            case Receipt receipt -> {
                sink.put(RECEIPT, log());
                sink.putLong(receipt.bytes);
            }
        }
        return Arrays.copyOf(sink.array(), sink.length());
    }

    private static void write(ByteSink sink, Copy copy) {
        write(sink, copy.stream);
        sink.putLong(copy.end);
        sink.put(copy.isSealed ? 1 : 0);
    }

    private static void write(ByteSink sink, Hole hole) {
        write(sink, hole.stream);
        sink.putLong(hole.range.start());
        sink.putLong(hole.range.end());
    }

    private static void write(ByteSink sink, Chunk chunk) {
        write(sink, chunk.stream());
        sink.putLong(chunk.start());
        sink.putLong(chunk.offset());
        sink.put(chunk.isSealed() ? 1 : 0);
        writeList(sink, chunk.records(), record -> LengthPrefixed.writeBytes(sink, record));
        LengthPrefixed.writeBytes(sink, chunk.evictedTopics());
    }

    private static void write(ByteSink sink, StreamId stream) {
        sink.putLong(stream.origin());
        sink.putLong(stream.epoch());
        sink.putLong(stream.lineage());
        sink.putLong(stream.base());
        sink.putLong(stream.salt());
    }

    /**
     * Decodes a message, or returns empty for an unknown type. A newer release may append fields.
     *
     * @throws IllegalArgumentException if the message is malformed
     */
    static Optional<ReplicationMessage> decode(ByteBuffer buffer, Consumer<UnknownData> onSkipped) {
        return UnknownData.decode(buffer, ReplicationMessage::read, onSkipped);
    }

    private static @Nullable ReplicationMessage read(ByteBuffer in) {
        return switch (in.get()) {
            case FETCH ->
                    new Fetch(
                            in.getLong(),
                            in.getLong(),
                            in.get() != 0,
                            readList(in, in::getLong),
                            readList(
                                    in,
                                    () -> new Copy(readStream(in), in.getLong(), in.get() != 0)),
                            readList(in, () -> readHole(in)),
                            readList(in, () -> readHole(in)),
                            in.getLong());
            case RECORDS ->
                    new Records(
                            in.getLong(),
                            in.getLong(),
                            in.getLong(),
                            readList(in, () -> readChunk(in)));
            case RECEIPT -> new Receipt(in.getLong(), in.getLong());
            default -> null;
        };
    }

    private static Chunk readChunk(ByteBuffer in) {
        return new Chunk(
                readStream(in),
                in.getLong(),
                in.getLong(),
                in.get() != 0,
                readList(in, () -> LengthPrefixed.readBytes(in)),
                LengthPrefixed.readBytes(in));
    }

    private static Hole readHole(ByteBuffer in) {
        return new Hole(readStream(in), new Range(in.getLong(), in.getLong()));
    }

    private static StreamId readStream(ByteBuffer in) {
        return new StreamId(in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }
}
