package io.patchbay.eventlog;

import static io.patchbay.support.binary.LengthPrefixed.readList;
import static io.patchbay.support.binary.LengthPrefixed.writeList;

import io.patchbay.spi.cluster.UnknownData;
import io.patchbay.support.binary.LengthPrefixed;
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

    /** Returns the key of the log. */
    long log();

    /**
     * Requests what the sender lacks, and confirms what it has written. The receiver holds the
     * request until it has something to send, or until the next one replaces it.
     *
     * @param id repeated in the response
     * @param isUrgent whether to respond even if the sender lacks nothing
     * @param connectedOrigins the nodes from which the sender fetches their current streams
     * @param copies the streams that the sender has
     */
    record Fetch(
            long log, long id, boolean isUrgent, List<Long> connectedOrigins, List<Copy> copies)
            implements ReplicationMessage {}

    /** The state of a stream on the sender of a {@link Fetch}. */
    record Copy(StreamId stream, long end, boolean isSealed) {}

    /**
     * The response to a {@link Fetch}.
     *
     * @param isComplete whether the sender has nothing more
     */
    record Records(long log, long id, boolean isComplete, List<Chunk> chunks)
            implements ReplicationMessage {}

    default byte[] encode() {
        var sink = new ByteSink();
        switch (this) {
            case Fetch fetch -> {
                writeHeader(sink, FETCH, fetch.id, fetch.isUrgent);
                writeList(sink, fetch.connectedOrigins, sink::putLong);
                writeList(
                        sink,
                        fetch.copies,
                        copy -> write(sink, copy.stream, copy.end, copy.isSealed));
            }
            case Records records -> {
                writeHeader(sink, RECORDS, records.id, records.isComplete);
                writeList(sink, records.chunks, chunk -> write(sink, chunk));
            }
        }
        return Arrays.copyOf(sink.array(), sink.length());
    }

    private void writeHeader(ByteSink sink, int type, long id, boolean flag) {
        sink.put(type, log());
        sink.putLong(id);
        sink.put(flag ? 1 : 0);
    }

    private static void write(ByteSink sink, Chunk chunk) {
        write(sink, chunk.stream(), chunk.offset(), chunk.isSealed());
        writeList(sink, chunk.records(), record -> LengthPrefixed.writeBytes(sink, record));
    }

    private static void write(ByteSink sink, StreamId stream, long offset, boolean isSealed) {
        sink.putLong(stream.origin());
        sink.putLong(stream.epoch());
        sink.putLong(stream.lineage());
        sink.putLong(stream.base());
        sink.putLong(stream.salt());
        sink.putLong(offset);
        sink.put(isSealed ? 1 : 0);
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
                                    () -> new Copy(readStream(in), in.getLong(), in.get() != 0)));
            case RECORDS ->
                    new Records(
                            in.getLong(),
                            in.getLong(),
                            in.get() != 0,
                            readList(in, () -> readChunk(in)));
            default -> null;
        };
    }

    private static Chunk readChunk(ByteBuffer in) {
        return new Chunk(
                readStream(in),
                in.getLong(),
                in.get() != 0,
                readList(in, () -> LengthPrefixed.readBytes(in)));
    }

    private static StreamId readStream(ByteBuffer in) {
        return new StreamId(in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }
}
