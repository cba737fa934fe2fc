package io.patchbay.bridge.queue;

import static io.patchbay.support.binary.LengthPrefixed.readBytes;
import static io.patchbay.support.binary.LengthPrefixed.readString;
import static io.patchbay.support.binary.LengthPrefixed.writeString;

import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.format.ByteArrayAccess;
import io.patchbay.wamp.format.ByteSink;
import io.patchbay.wamp.format.Format;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;

/**
 * The binary encoding of queued events. Encoded payloads are stored unchanged, and others with
 * {@link ValueCodec}. Not thread-safe.
 */
public final class QueuedEventCodec {
    private static final Logger LOG = LoggerFactory.getLogger(QueuedEventCodec.class);

    /** The format name stored for a payload that was never encoded. */
    private static final String VALUES_FORMAT = "#";

    /** The key under which an explicit event ID is stored in the details. */
    private static final String ID_DETAIL = "x_bridge_id";

    private final FormatLookup formats;
    private final ByteSink sink = new ByteSink();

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
        writeDetails(details);
        Payload payload = event.payload();
        sink.put(payload.count());
        Format format = payload.format();
        if (format != null) {
            writeString(sink, format.name());
            sink.put(payload.bytes(), payload.offset(), payload.length());
        } else if (payload.count() > 0) {
            writeString(sink, VALUES_FORMAT);
            ValueCodec.write(sink, payload.args());
            ValueCodec.write(sink, payload.kwargs());
        }
        return sink;
    }

    private void writeDetails(Dict details) {
        int lengthOffset = sink.length();
        sink.putInt(0);
        if (!details.isEmpty()) {
            ValueCodec.write(sink, details.asMap());
            ByteArrayAccess.putInt(
                    sink.array(), lengthOffset, sink.length() - lengthOffset - Integer.BYTES);
        }
    }

    /**
     * Decodes an event, or returns empty if the record is malformed.
     *
     * @throws IOException if the payload's serializer is currently unavailable
     */
    public Optional<QueuedEvent> read(byte[] record) throws IOException {
        var buffer = ByteBuffer.wrap(record);
        try {
            long timestamp = buffer.getLong();
            long publication = buffer.getLong();
            String topic = readString(buffer);
            Dict details = readDetails(readBytes(buffer));
            String id = details.isEmpty() ? null : details.string(ID_DETAIL);
            Dict others = id == null ? details : details.without(ID_DETAIL);
            Payload payload = readPayload(buffer);
            return Optional.of(new QueuedEvent(id, topic, publication, timestamp, others, payload));
        } catch (SerializerUnavailableException e) {
            throw new IOException(e.getMessage(), e);
        } catch (RuntimeException e) {
            LOG.error(
                    "Skipping a queue record of {} bytes that cannot be decoded as an event",
                    record.length,
                    e);
            return Optional.empty();
        }
    }

    private Payload readPayload(ByteBuffer buffer) {
        int count = buffer.get();
        if (count == 0) {
            return Payload.EMPTY;
        }
        String name = readString(buffer);
        if (name.equals(VALUES_FORMAT)) {
            return Payload.of(ValueCodec.readList(buffer), ValueCodec.readMap(buffer));
        }
        Format strict = formats.require(name);
        // The record does not tell whether the payload was accepted only by the lenient variant.
        Format format = Objects.requireNonNullElse(strict.lenientVariant(), strict);
        return Payload.encoded(
                format, buffer.array(), buffer.position(), buffer.remaining(), count);
    }

    private static Dict readDetails(byte[] bytes) {
        return bytes.length == 0 ? Dict.EMPTY : Dict.of(ValueCodec.readMap(ByteBuffer.wrap(bytes)));
    }
}
