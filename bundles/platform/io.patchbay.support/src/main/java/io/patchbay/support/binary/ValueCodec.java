package io.patchbay.support.binary;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.format.ByteArrayAccess;
import io.patchbay.wamp.format.ByteSink;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.Format;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * A tagged binary encoding of WAMP values. Unlike JSON, it distinguishes all strings from binary
 * values, and it needs no serializer bundle.
 */
public final class ValueCodec {
    private static final byte NULL = 0;
    private static final byte FALSE = 1;
    private static final byte TRUE = 2;
    private static final byte LONG = 3;
    private static final byte DOUBLE = 4;
    private static final byte BIG_INTEGER = 5;
    private static final byte STRING = 6;
    private static final byte BINARY = 7;
    private static final byte LIST = 8;
    private static final byte MAP = 9;
    private static final byte BIG_DECIMAL = 10;

    /** The format name stored for a payload that was never encoded. */
    private static final String VALUES_FORMAT = "#";

    private ValueCodec() {}

    /** Writes a payload as the last field of a record. An encoded payload is stored unchanged. */
    public static void writePayload(ByteSink sink, Payload payload) {
        sink.put(payload.count());
        Format format = payload.format();
        if (format != null) {
            LengthPrefixed.writeString(sink, format.name());
            sink.put(payload.bytes(), payload.offset(), payload.length());
        } else if (payload.count() > 0) {
            LengthPrefixed.writeString(sink, VALUES_FORMAT);
            write(sink, payload.values().args());
            write(sink, payload.values().kwargs());
        }
    }

    /**
     * Reads a payload, which shares the array of the buffer.
     *
     * @param formats returns the format with a name, or throws if it is not installed
     */
    public static Payload readPayload(
            ByteBuffer buffer, Function<String, Format> formats, DecodeBudget budget) {
        int count = buffer.get();
        if (count == 0) {
            return Payload.EMPTY;
        }
        String name = LengthPrefixed.readString(buffer);
        if (name.equals(VALUES_FORMAT)) {
            return Payload.of(readList(buffer, budget), readMap(buffer, budget));
        }
        Format strict = formats.apply(name);
        // The record does not tell whether the payload was accepted only by the lenient variant.
        Format format = Objects.requireNonNullElse(strict.lenientVariant(), strict);
        return Payload.encoded(
                format, buffer.array(), buffer.position(), buffer.remaining(), count);
    }

    /** Writes a dictionary with a length prefix, which is 0 if the dictionary is empty. */
    public static void writeDict(ByteSink sink, Map<String, Object> entries) {
        int lengthOffset = sink.length();
        sink.putInt(0);
        if (!entries.isEmpty()) {
            write(sink, entries);
            ByteArrayAccess.putInt(
                    sink.array(), lengthOffset, sink.length() - lengthOffset - Integer.BYTES);
        }
    }

    /** Reads what {@link #writeDict} has written. */
    public static Dict readDict(ByteBuffer buffer, DecodeBudget budget) {
        return readLength(buffer) == 0 ? Dict.EMPTY : Dict.of(readMap(buffer, budget));
    }

    /** Writes a value. Values of unsupported types are written as strings. */
    public static void write(ByteSink sink, @Nullable Object value) {
        switch (value) {
            case null -> sink.put(NULL);
            case String text -> writeBytes(sink, STRING, text.getBytes(UTF_8));
            case byte[] binary -> writeBytes(sink, BINARY, binary);
            case Boolean bool -> sink.put(bool ? TRUE : FALSE);
            case Long number -> sink.put(LONG, number);
            case Integer number -> sink.put(LONG, number);
            case BigInteger number -> writeBytes(sink, BIG_INTEGER, number.toByteArray());
            case BigDecimal number ->
                    writeBytes(sink, BIG_DECIMAL, number.toString().getBytes(UTF_8));
            case Number number -> sink.put(DOUBLE, Double.doubleToLongBits(number.doubleValue()));
            case Collection<?> list -> {
                sink.put(LIST);
                sink.putInt(list.size());
                list.forEach(item -> write(sink, item));
            }
            case Map<?, ?> map -> {
                sink.put(MAP);
                sink.putInt(map.size());
                for (Map.Entry<?, ?> entry : map.entrySet()) {
                    write(sink, String.valueOf(entry.getKey()));
                    write(sink, entry.getValue());
                }
            }
            default -> write(sink, value.toString());
        }
    }

    private static void writeBytes(ByteSink sink, byte tag, byte[] bytes) {
        sink.put(tag);
        LengthPrefixed.writeBytes(sink, bytes);
    }

    /**
     * Reads a value.
     *
     * @throws RuntimeException if the encoding is malformed
     */
    private static @Nullable Object read(ByteBuffer buffer, DecodeBudget budget) {
        Object value =
                switch (buffer.get()) {
                    case NULL -> null;
                    case FALSE -> false;
                    case TRUE -> true;
                    case LONG -> buffer.getLong();
                    case DOUBLE -> buffer.getDouble();
                    case BIG_INTEGER -> new BigInteger(LengthPrefixed.readBytes(buffer));
                    case BIG_DECIMAL -> new BigDecimal(LengthPrefixed.readString(buffer));
                    case STRING -> LengthPrefixed.readString(buffer);
                    case BINARY -> LengthPrefixed.readBytes(buffer);
                    case LIST -> readItems(buffer, budget);
                    case MAP -> readEntries(buffer, budget);
                    default -> throw new IllegalArgumentException("unknown value tag");
                };
        budget.chargeValue(value);
        return value;
    }

    private static List<Object> readList(ByteBuffer buffer, DecodeBudget budget) {
        expect(buffer, LIST);
        return readItems(buffer, budget);
    }

    private static Map<String, Object> readMap(ByteBuffer buffer, DecodeBudget budget) {
        expect(buffer, MAP);
        return readEntries(buffer, budget);
    }

    private static void expect(ByteBuffer buffer, byte tag) {
        if (buffer.get() != tag) {
            throw new IllegalArgumentException("unexpected value tag");
        }
    }

    @SuppressWarnings("NullAway") // payloads may contain nulls
    private static List<Object> readItems(ByteBuffer buffer, DecodeBudget budget) {
        int size = readLength(buffer);
        var list = new ArrayList<Object>(size);
        for (int i = 0; i < size; i++) {
            list.add(read(buffer, budget));
        }
        return list;
    }

    @SuppressWarnings("NullAway") // payloads may contain nulls
    private static Map<String, Object> readEntries(ByteBuffer buffer, DecodeBudget budget) {
        int size = readLength(buffer);
        var map = LinkedHashMap.<String, Object>newLinkedHashMap(size);
        for (int i = 0; i < size; i++) {
            expect(buffer, STRING);
            String key = LengthPrefixed.readString(buffer);
            budget.chargeEntry(key);
            map.put(key, read(buffer, budget));
        }
        return map;
    }

    private static int readLength(ByteBuffer buffer) {
        int length = buffer.getInt();
        if (length < 0 || length > buffer.remaining()) {
            throw new IllegalArgumentException("a length exceeds the record");
        }
        return length;
    }
}
