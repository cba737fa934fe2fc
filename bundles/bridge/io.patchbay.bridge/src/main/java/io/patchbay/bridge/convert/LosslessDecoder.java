package io.patchbay.bridge.convert;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.wamp.DecodedPayload;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.Format;
import io.patchbay.wamp.format.ValueReader;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Decodes one document like {@link ValueReader#read}, but never changes its data. A JSON number
 * with more digits than a {@code double} holds becomes a {@link BigDecimal}. A number outside the
 * range of a {@code double}, a duplicate key or an unpaired surrogate causes an {@link
 * IllegalArgumentException}.
 */
@SuppressWarnings("NullAway") // document values may be null
final class LosslessDecoder {
    /** A normal {@code double} preserves any decimal with this many digits. */
    private static final int EXACT_DIGITS = 15;

    /** Limits the cost of parsing, which is quadratic. */
    private static final int MAX_NUMBER_LENGTH = 1000;

    private static final char REPLACEMENT = '\uFFFD';
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:\\\\|u(\\p{XDigit}{4}))");

    private final ValueReader reader;
    private final byte[] data;
    private final boolean isJson;
    private final boolean keepsBase64Text;
    private final DecodeBudget budget;

    private LosslessDecoder(
            Format format,
            ValueReader reader,
            byte[] data,
            boolean isFromBroker,
            DecodeBudget budget) {
        this.budget = budget;
        this.reader = reader;
        this.data = data;
        this.isJson = format.name().equals("json");
        this.keepsBase64Text = isJson && isFromBroker;
    }

    /** Decodes the document of a broker record with a reader of the given format. */
    static @Nullable Object decode(
            Format format, ValueReader reader, byte[] document, DecodeBudget budget) {
        budget.reserveAhead(document.length);
        reader.reset(document, 0, document.length);
        Object value = new LosslessDecoder(format, reader, document, true, budget).read();
        reader.end();
        return value;
    }

    /**
     * Like {@link Payload#decode}.
     *
     * @param readers returns a reader for the payload's format
     */
    static DecodedPayload decode(
            Payload payload, DecodeBudget budget, Function<Format, ValueReader> readers) {
        Format format = payload.format();
        if (format == null) {
            return payload.values();
        }
        budget.reserveAhead(payload.length());
        ValueReader reader = readers.apply(format);
        reader.resetToTail(payload.bytes(), payload.offset(), payload.length(), payload.count());
        var decoder = new LosslessDecoder(format, reader, payload.bytes(), false, budget);
        List<Object> args = reader.hasNext() ? decoder.readList() : List.of();
        return new DecodedPayload(args, reader.hasNext() ? decoder.readMap() : Map.of());
    }

    private @Nullable Object read() {
        int start = reader.position();
        Object value =
                switch (reader.peek()) {
                    case NULL -> {
                        reader.readNull();
                        yield null;
                    }
                    case BOOLEAN -> reader.readBoolean();
                    case INTEGER -> reader.readLong();
                    case BIG_INTEGER -> reader.readBigInteger();
                    case DECIMAL -> restoreDigits(reader.readDouble(), start);
                    case STRING -> checkSurrogates(reader.readString(), start);
                    case BINARY -> keepsBase64Text ? readBinaryOrText() : reader.readBinary();
                    case LIST -> readList();
                    case MAP -> readMap();
                };
        budget.chargeValue(value);
        return value;
    }

    /**
     * Reads a JSON string that consists of a NUL character and Base64. It stays text unless the
     * binary value would be written as the same string, which is not so without padding.
     */
    private Object readBinaryOrText() {
        String text = reader.readString();
        String base64 = text.substring(1);
        byte[] binary = Base64.getDecoder().decode(base64);
        return Base64.getEncoder().encodeToString(binary).equals(base64) ? binary : text;
    }

    private List<Object> readList() {
        var list = new ArrayList<Object>();
        reader.beginList();
        while (reader.hasNext()) {
            list.add(read());
        }
        return list;
    }

    private Map<String, Object> readMap() {
        var map = new LinkedHashMap<String, Object>();
        reader.beginMap();
        for (int size = 1; reader.hasNext(); size++) {
            int start = reader.position();
            String key = checkSurrogates(reader.readKey(), start);
            budget.chargeEntry(key);
            map.put(key, read());
            if (map.size() < size) {
                throw new IllegalArgumentException("an object has a duplicate key");
            }
        }
        return map;
    }

    private Number restoreDigits(double nearest, int start) {
        int length = reader.position() - start;
        boolean isNormal = Double.isFinite(nearest) && Math.abs(nearest) >= Double.MIN_NORMAL;
        // NaN and Infinity, which lenient JSON allows, do not end in a digit.
        if (!isJson || (isNormal && length <= EXACT_DIGITS) || data[start + length - 1] > '9') {
            return nearest;
        }
        if (length > MAX_NUMBER_LENGTH) {
            throw new IllegalArgumentException(
                    "a number is longer than " + MAX_NUMBER_LENGTH + " characters");
        }
        var exact = new BigDecimal(source(start));
        if (Double.isInfinite(nearest) || (nearest == 0 && exact.signum() != 0)) {
            throw new IllegalArgumentException("a number is outside the range of a 64-bit float");
        }
        if (exact.compareTo(BigDecimal.valueOf(nearest)) == 0) {
            return nearest;
        }
        budget.charge(2L * length);
        return exact;
    }

    /** Detects that the JSON reader has substituted U+FFFD for an escaped unpaired surrogate. */
    private String checkSurrogates(String text, int start) {
        if (isJson && text.indexOf(REPLACEMENT) >= 0) {
            String source = source(start);
            long escaped =
                    ESCAPE.matcher(source)
                            .results()
                            .filter(escape -> "fffd".equalsIgnoreCase(escape.group(1)))
                            .count();
            if (countReplacements(text) > countReplacements(source) + escaped) {
                throw new IllegalArgumentException("a string has an unpaired surrogate");
            }
        }
        return text;
    }

    private static long countReplacements(String text) {
        return text.chars().filter(unit -> unit == REPLACEMENT).count();
    }

    private String source(int start) {
        return new String(data, start, reader.position() - start, UTF_8);
    }
}
