package io.patchbay.bridge.queue;

import static io.patchbay.support.binary.LengthPrefixed.readString;
import static io.patchbay.support.binary.LengthPrefixed.writeString;

import io.patchbay.bridge.support.ConversionMemory;
import io.patchbay.support.binary.ValueCodec;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.format.ByteSink;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The binary encoding of queued events. Encoded payloads are stored unchanged, and others with
 * {@link ValueCodec}. Not thread-safe.
 */
public final class QueuedEventCodec {
    private static final Logger LOG = LoggerFactory.getLogger(QueuedEventCodec.class);

    /** The key under which an explicit event ID is stored in the details. */
    private static final String ID_DETAIL = "x_bridge_id";

    private final FormatLookup formats;
    private ByteSink sink = new ByteSink();

    public QueuedEventCodec(FormatLookup formats) {
        this.formats = formats;
    }

    /** Encodes an event. The returned buffer is valid until the next call. */
    public ByteSink write(QueuedEvent event) {
        sink.reset();
        sink.putLong(event.timestamp());
        sink.putLong(event.publication());
        writeString(sink, event.topic());
        String id = event.id();
        Dict details = id == null ? event.details() : event.details().with(ID_DETAIL, id);
        ValueCodec.writeDict(sink, details.asMap());
        ValueCodec.writePayload(sink, event.payload());
        return sink;
    }

    /** Frees the buffer, which has the size of the largest event. */
    public void trim() {
        sink = new ByteSink();
    }

    static long timestampOf(byte[] record) {
        return ByteBuffer.wrap(record).getLong();
    }

    /**
     * Decodes an event, or returns empty if the record is malformed.
     *
     * @throws IOException if the payload's serializer is currently unavailable, or memory is short
     */
    public Optional<QueuedEvent> read(byte[] record) throws IOException {
        var buffer = ByteBuffer.wrap(record);
        try (var memory = ConversionMemory.outbound()) {
            // The event was admitted when it was queued, so a limit could only lose it.
            DecodeBudget budget = memory.newBudget(Long.MAX_VALUE);
            budget.reserveAhead(record.length);
            long timestamp = buffer.getLong();
            long publication = buffer.getLong();
            String topic = readString(buffer);
            Dict details = ValueCodec.readDict(buffer, budget);
            String id = details.isEmpty() ? null : details.string(ID_DETAIL);
            Dict others = id == null ? details : details.without(ID_DETAIL);
            Payload payload = ValueCodec.readPayload(buffer, formats::require, budget);
            return Optional.of(new QueuedEvent(id, topic, publication, timestamp, others, payload));
        } catch (SerializerUnavailableException | DecodeLimitException e) {
            throw new IOException(e.getMessage(), e);
        } catch (RuntimeException e) {
            LOG.error(
                    "Skipping a queue record of {} bytes that cannot be decoded as an event",
                    record.length,
                    e);
            return Optional.empty();
        }
    }
}
