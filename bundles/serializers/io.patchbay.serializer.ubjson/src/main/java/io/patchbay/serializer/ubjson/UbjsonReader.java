package io.patchbay.serializer.ubjson;

import static io.patchbay.serializer.ubjson.Ubjson.ARRAY;
import static io.patchbay.serializer.ubjson.Ubjson.ARRAY_END;
import static io.patchbay.serializer.ubjson.Ubjson.CHAR;
import static io.patchbay.serializer.ubjson.Ubjson.COUNT;
import static io.patchbay.serializer.ubjson.Ubjson.FALSE;
import static io.patchbay.serializer.ubjson.Ubjson.FLOAT32;
import static io.patchbay.serializer.ubjson.Ubjson.FLOAT64;
import static io.patchbay.serializer.ubjson.Ubjson.HIGH_PRECISION;
import static io.patchbay.serializer.ubjson.Ubjson.INT16;
import static io.patchbay.serializer.ubjson.Ubjson.INT32;
import static io.patchbay.serializer.ubjson.Ubjson.INT64;
import static io.patchbay.serializer.ubjson.Ubjson.INT8;
import static io.patchbay.serializer.ubjson.Ubjson.MAX_DIGITS;
import static io.patchbay.serializer.ubjson.Ubjson.NULL;
import static io.patchbay.serializer.ubjson.Ubjson.OBJECT;
import static io.patchbay.serializer.ubjson.Ubjson.OBJECT_END;
import static io.patchbay.serializer.ubjson.Ubjson.STRING;
import static io.patchbay.serializer.ubjson.Ubjson.TRUE;
import static io.patchbay.serializer.ubjson.Ubjson.TYPE;
import static io.patchbay.serializer.ubjson.Ubjson.UINT8;

import io.patchbay.wamp.format.Ambiguity;
import io.patchbay.wamp.format.BinaryReader;
import io.patchbay.wamp.format.ByteArrayAccess;
import io.patchbay.wamp.format.MalformedDocumentException;
import io.patchbay.wamp.format.Utf8;
import io.patchbay.wamp.format.ValueKind;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reads UBJSON in place. By convention, a strongly typed uint8 array is read as binary. The values
 * of a strongly typed container have no markers of their own.
 */
final class UbjsonReader extends BinaryReader {
    private static final int NO_TYPE = 0;
    private static final int BINARY_HEADER_BYTES = 3;

    /** The minimum encoded size of a map entry: a key length and a value. */
    private static final int MIN_ENTRY_BYTES = 3;

    private static final Pattern NUMBER_PATTERN =
            Pattern.compile("-?(0|[1-9]\\d*)(\\.\\d+)?([eE][+-]?\\d+)?");
    private static final Pattern INTEGER_PATTERN = Pattern.compile("-?\\d+");

    /** The element type of each open strongly typed container, by depth. */
    private final int[] types = new int[MAX_DEPTH + 1];

    /** The closing bracket of each open container, by depth; used if the container has no count. */
    private final int[] brackets = new int[MAX_DEPTH + 1];

    @Override
    public void resetToTail(byte[] bytes, int offset, int length, int count) {
        super.resetToTail(bytes, offset, length, count);
        types[depth] = NO_TYPE;
    }

    @Override
    public ValueKind peek() {
        return switch (marker()) {
            case NULL -> ValueKind.NULL;
            case TRUE, FALSE -> ValueKind.BOOLEAN;
            case INT8, UINT8, INT16, INT32, INT64 -> ValueKind.INTEGER;
            case FLOAT32, FLOAT64 -> ValueKind.DECIMAL;
            case HIGH_PRECISION -> kindOfNumber();
            case CHAR, STRING -> ValueKind.STRING;
            case ARRAY -> isBinary() ? ValueKind.BINARY : ValueKind.LIST;
            case OBJECT -> ValueKind.MAP;
            default -> throw expected("a value");
        };
    }

    @Override
    public Optional<String> peekAmbiguity() {
        if (marker() != HIGH_PRECISION || kindOfNumber() != ValueKind.DECIMAL) {
            return Optional.empty();
        }
        int start = pos;
        String number = readHighPrecision();
        pos = start;
        return Ambiguity.ofDecimal(number);
    }

    private ValueKind kindOfNumber() {
        int start = pos;
        String number = readHighPrecision();
        pos = start;
        return INTEGER_PATTERN.matcher(number).matches()
                ? ValueKind.BIG_INTEGER
                : ValueKind.DECIMAL;
    }

    /** Returns the marker of the current value without consuming it. */
    private int marker() {
        return types[depth] == NO_TYPE ? octet(pos) : types[depth];
    }

    private void skipMarker() {
        if (types[depth] == NO_TYPE) {
            pos++;
        }
    }

    /**
     * Advances past the marker and {@code count} bytes, and returns the start index of those bytes.
     */
    private int advance(int count) {
        skipMarker();
        if (count > end - pos) {
            throw truncated();
        }
        pos += count;
        return pos - count;
    }

    private int octet(int at) {
        if (at >= end) {
            throw truncated();
        }
        return data[at] & 0xff;
    }

    @Override
    public void beginList() {
        if (marker() != ARRAY || isBinary()) {
            throw expected("a list");
        }
        skipMarker();
        begin(ARRAY_END, 1);
    }

    @Override
    public void beginMap() {
        if (marker() != OBJECT) {
            throw expected("a map");
        }
        skipMarker();
        begin(OBJECT_END, MIN_ENTRY_BYTES);
    }

    /**
     * @param minElementBytes the minimum encoded size of an element or entry
     */
    private void begin(int bracket, int minElementBytes) {
        int type = NO_TYPE;
        if (octet(pos) == TYPE) {
            type = octet(pos + 1);
            pos += 2;
            if (type == NULL || type == TRUE || type == FALSE || octet(pos) != COUNT) {
                throw expected("an element type of non-zero size, followed by a count");
            }
        }
        int count = UNKNOWN_SIZE;
        if (octet(pos) == COUNT) {
            pos++;
            count = readLength();
            if (count > (end - pos) / minElementBytes) {
                throw truncated();
            }
        }
        enter(count);
        types[depth] = type;
        brackets[depth] = bracket;
    }

    @Override
    protected boolean isAtContainerEnd() {
        return octet(pos) == brackets[depth];
    }

    /** Returns {@code true}, because keys are always strings and have no marker. */
    @Override
    protected boolean isTextKey() {
        return true;
    }

    @Override
    protected void consumeTextKey() {
        consumeText();
    }

    @Override
    public void readNull() {
        if (marker() != NULL) {
            throw expected("null");
        }
        skipMarker();
    }

    @Override
    public boolean readBoolean() {
        int marker = marker();
        if (marker != TRUE && marker != FALSE) {
            throw expected("a boolean");
        }
        skipMarker();
        return marker == TRUE;
    }

    @Override
    public long readLong() {
        return integer(marker());
    }

    private long integer(int marker) {
        return switch (marker) {
            case INT8 -> data[advance(1)];
            case UINT8 -> data[advance(1)] & 0xff;
            case INT16 -> ByteArrayAccess.getShort(data, advance(2));
            case INT32 -> ByteArrayAccess.getInt(data, advance(4));
            case INT64 -> ByteArrayAccess.getLong(data, advance(8));
            default -> throw expected("an integer");
        };
    }

    /** Reads a length, which has a marker even inside a strongly typed container. */
    private int readLength() {
        int type = types[depth];
        types[depth] = NO_TYPE;
        long length = integer(octet(pos));
        types[depth] = type;
        if (length < 0 || length > end - pos) {
            throw truncated();
        }
        return (int) length;
    }

    @Override
    public BigInteger readBigInteger() {
        if (marker() != HIGH_PRECISION) {
            return BigInteger.valueOf(readLong());
        }
        String number = readHighPrecision();
        if (!INTEGER_PATTERN.matcher(number).matches()) {
            throw expected("an integer");
        }
        return new BigInteger(number);
    }

    @Override
    public double readDouble() {
        return switch (marker()) {
            case FLOAT32 -> Float.intBitsToFloat(ByteArrayAccess.getInt(data, advance(4)));
            case FLOAT64 -> Double.longBitsToDouble(ByteArrayAccess.getLong(data, advance(8)));
            case HIGH_PRECISION -> decimal(readHighPrecision());
            default -> throw expected("a float");
        };
    }

    private double decimal(String number) {
        if (INTEGER_PATTERN.matcher(number).matches()) {
            throw expected("a float");
        }
        return Double.parseDouble(number);
    }

    private String readHighPrecision() {
        skipMarker();
        int length = consumeText();
        String number = new String(data, pos - length, length, StandardCharsets.US_ASCII);
        if (length > MAX_DIGITS || !NUMBER_PATTERN.matcher(number).matches()) {
            throw new MalformedDocumentException(
                    "invalid or oversized high-precision number", pos - length);
        }
        return number;
    }

    @Override
    protected void consumeString() {
        int marker = marker();
        if (marker == CHAR) {
            int at = advance(1);
            if (data[at] < 0) {
                throw new MalformedDocumentException("non-ASCII char value", at);
            }
            setContent(data, at, 1);
        } else if (marker == STRING) {
            skipMarker();
            consumeText();
        } else {
            throw expected("a string");
        }
    }

    /** Consumes a string that has no marker and returns its length in bytes. */
    private int consumeText() {
        int length = readLength();
        Utf8.validate(data, pos, pos + length);
        consume(length);
        return length;
    }

    /** Returns whether the current array is a strongly typed uint8 array. */
    private boolean isBinary() {
        int at = types[depth] == NO_TYPE ? pos + 1 : pos;
        return end - at >= BINARY_HEADER_BYTES
                && data[at] == TYPE
                && data[at + 1] == UINT8
                && data[at + 2] == COUNT;
    }

    @Override
    protected void consumeBinary() {
        if (marker() != ARRAY || !isBinary()) {
            throw expected("a binary");
        }
        advance(BINARY_HEADER_BYTES);
        consume(readLength());
    }

    @Override
    public void skip() {
        switch (marker()) {
            case NULL, TRUE, FALSE -> skipMarker();
            case INT8, UINT8 -> advance(1);
            case INT16 -> advance(2);
            case INT32, FLOAT32 -> advance(4);
            case INT64, FLOAT64 -> advance(8);
            case HIGH_PRECISION -> readHighPrecision();
            case CHAR, STRING -> consumeString();
            case ARRAY -> skipList();
            case OBJECT -> skipDict();
            default -> throw expected("a value");
        }
    }

    private void skipList() {
        if (isBinary()) {
            consumeBinary();
            return;
        }
        beginList();
        while (hasNext()) {
            skip();
        }
    }

    @Override
    public void skipDict() {
        beginMap();
        while (hasNext()) {
            consumeText();
            skip();
        }
    }
}
