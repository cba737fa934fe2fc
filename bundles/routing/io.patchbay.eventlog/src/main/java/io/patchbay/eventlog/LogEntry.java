package io.patchbay.eventlog;

import io.patchbay.journal.JournalRecord;
import io.patchbay.spi.history.LoggedEvent;
import io.patchbay.support.binary.LengthPrefixed;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.ByteSink;
import io.patchbay.wamp.internal.InternTable;

import org.jspecify.annotations.Nullable;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Comparator;

/**
 * An event with its place in a stream.
 *
 * @param offset the offset of its record
 * @param end the offset of the next record
 * @param order a hybrid logical timestamp that orders the events of different origins
 * @param index the number of earlier events in the stream
 */
record LogEntry(StreamId stream, long offset, long end, long order, long index, LoggedEvent event) {
    /** The order of a log, which is the same on all nodes. */
    static final Comparator<LogEntry> ORDER =
            Comparator.comparingLong(LogEntry::order)
                    .thenComparingLong(entry -> entry.stream.origin());

    /** Replaces the content of the sink with a record. A newer release may append fields. */
    static void encode(ByteSink sink, StreamId stream, long order, long index, LoggedEvent event) {
        sink.reset();
        sink.putLong(stream.salt());
        sink.putLong(order);
        sink.putLong(index);
        sink.putLong(event.timeMillis());
        sink.putLong(event.publication());
        LengthPrefixed.writeString(sink, event.topic().toString());
        LengthPrefixed.writeBytes(sink, event.body());
    }

    /** Returns whether a record has the salt of a stream. */
    static boolean belongsTo(StreamId stream, byte[] record) {
        return record.length >= Long.BYTES && ByteBuffer.wrap(record).getLong() == stream.salt();
    }

    /** Decodes a record, or returns {@code null} if it is not one of the stream. */
    static @Nullable LogEntry decode(
            StreamId stream, JournalRecord record, InternTable<Uri> topics) {
        var buffer = ByteBuffer.wrap(record.bytes());
        try {
            if (buffer.getLong() != stream.salt()) {
                return null;
            }
            long order = buffer.getLong();
            long index = buffer.getLong();
            long time = buffer.getLong();
            long publication = buffer.getLong();
            byte[] name = LengthPrefixed.readBytes(buffer);
            Uri topic = topics.convert(name, 0, name.length);
            var event = new LoggedEvent(publication, time, topic, LengthPrefixed.readBytes(buffer));
            return new LogEntry(stream, record.position(), record.end(), order, index, event);
        } catch (IllegalArgumentException | BufferUnderflowException e) {
            return null;
        }
    }

    /** Returns the size of the record in bytes. */
    long size() {
        return end - offset;
    }
}
