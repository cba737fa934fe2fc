package io.patchbay.bridge.queue;

import static io.patchbay.support.binary.LengthPrefixed.readBytes;
import static io.patchbay.support.binary.LengthPrefixed.readString;
import static io.patchbay.support.binary.LengthPrefixed.writeString;

import io.patchbay.bridge.support.JsonValues;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.format.ByteArrayAccess;
import io.patchbay.wamp.format.ByteSink;
import io.patchbay.wamp.format.Format;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The binary encoding of queued events. Encoded payloads are stored unchanged, and others with
 * {@link ValueCodec}. Earlier versions wrote those and the details as JSON, which is still read.
 * Not thread-safe.
 */
public final class QueuedEventCodec {
    private static final Logger LOG = LoggerFactory.getLogger(QueuedEventCodec.class);

    /** The format name stored for a payload that was never encoded. */
    private static final String VALUES_FORMAT = "#";

    /** The name that earlier versions stored for such a payload. */
    private static final String JSON_VALUES_FORMAT = "";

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
        } catch (InvalidJsonException | RuntimeException e) {
            LOG.error(
                    "Skipping a queue record of {} bytes that cannot be decoded as an event",
                    record.length,
                    e);
            return Optional.empty();
        }
    }

    private Payload readPayload(ByteBuffer buffer) throws InvalidJsonException {
        int count = buffer.get();
        if (count == 0) {
            return Payload.EMPTY;
        }
        String name = readString(buffer);
        if (name.equals(VALUES_FORMAT)) {
            return Payload.of(ValueCodec.readList(buffer), ValueCodec.readMap(buffer));
        }
        if (name.equals(JSON_VALUES_FORMAT)) {
            byte[] values = new byte[buffer.remaining()];
            buffer.get(values);
            List<?> parts = (List<?>) Objects.requireNonNull(Json.read(values));
            return Payload.of(toList((List<?>) parts.getFirst()), toStringMap(parts.getLast()));
        }
        Format strict = formats.require(name);
        // The record does not tell whether the payload was accepted only by the lenient variant.
        Format format = Objects.requireNonNullElse(strict.lenientVariant(), strict);
        return Payload.encoded(
                format, buffer.array(), buffer.position(), buffer.remaining(), count);
    }

    private static Dict readDetails(byte[] bytes) throws InvalidJsonException {
        if (bytes.length == 0) {
            return Dict.EMPTY;
        }
        return Dict.of(
                bytes[0] == '{'
                        ? toStringMap(Json.read(bytes))
                        : ValueCodec.readMap(ByteBuffer.wrap(bytes)));
    }

    /** Converts a JSON object to WAMP values, which use {@code Long} instead of {@code Integer}. */
    @SuppressWarnings("NullAway") // payloads may contain nulls
    private static Map<String, Object> toStringMap(@Nullable Object json) {
        return JsonValues.toMap(
                (Map<?, ?>) Objects.requireNonNull(json), QueuedEventCodec::toWampValue);
    }

    @SuppressWarnings("NullAway") // payloads may contain nulls
    private static List<Object> toList(List<?> json) {
        var list = new ArrayList<Object>(json.size());
        json.forEach(item -> list.add(toWampValue(item)));
        return list;
    }

    private static @Nullable Object toWampValue(@Nullable Object value) {
        return switch (value) {
            case Integer number -> number.longValue();
            case Map<?, ?> map -> toStringMap(map);
            case List<?> list -> toList(list);
            case String text when text.startsWith("\0") -> decodeBinary(text);
            case null, default -> value;
        };
    }

    /** JSON did not escape strings that begin with a zero byte, so this may be text after all. */
    private static Object decodeBinary(String text) {
        try {
            return Base64.getDecoder().decode(text.substring(1));
        } catch (IllegalArgumentException e) {
            return text;
        }
    }
}
